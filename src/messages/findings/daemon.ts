/** A member's own LXD: stopped, given up, hanging, failing. */
import { assertNever } from '../../domain/common/assert-never.ts';
import { describeDuration } from '../spans.ts';
import { listOf, quoteWords, sentences, verb } from '../grammar.ts';
import { failureWords } from './failures.ts';
import { ENABLE_SOCKETS, OTHER_LXD, START, START_AGAIN } from './commands.ts';
import type { FindingWords, WordsOf } from './types.ts';
import type { Told } from '../../domain/message-params/index.ts';

type Kind = 'daemon-down' | 'unit-failed-or-disabled' | 'socket-missing' | 'crash-loop-other-cause' | 'raft-damaged';

export const DAEMON_WORDS: WordsOf<Kind> = {
  'daemon-down': ({ members, says }) => {
    const who = listOf(members);
    switch (says.of) {
      case 'stopped':
        return {
          title: `LXD is stopped on ${who}`,
          cause: sentences(
            `The service is not active on ${who} and nothing will start it by itself.`,
            `A start compares the versions of all members first: where other findings speak of versions, settle those before starting.`,
            `Even a harmless "lxc" command can start a stopped daemon, and with it the instances that start automatically.`,
            says.heard.length === 0
              ? null
              : `The cluster heard of ${listOf(says.heard)} a moment ago all the same: either LXD has just been stopped there, or another LXD runs, as one from apt beside the snap (${OTHER_LXD}).`,
          ),
          act: 'See whether a start is safe',
        };
      case 'starting':
        return {
          title: `LXD on ${who} is alive, but not ready yet`,
          cause: sentences(
            `The daemon runs on ${who}${says.forMs === null ? '' : ` for ${describeDuration(says.forMs)}`} and does not serve yet.`,
            says.isLeaderless
              ? `Its log says that it looks for a leader of the database: other members must run before it can go on.`
              : `It has just been started, or it is about to notice that the others are in step, which takes up to a minute.`,
          ),
          act: 'Look again in a minute',
        };
      case 'hanging':
        return {
          title: `LXD on ${who} was started ${describeDuration(says.forMs)} ago and is still not ready${says.said === null ? '' : `: the last that it says is ${quoteWords(says.said)}`}`,
          cause:
            `A start takes minutes at most, and this one waits for no other member: it hangs. Every command on ${who} hangs with it; running instances go on. ` +
            `${HANGS[says.at].mostly} ` +
            `Restarting it ends in the same place while that is so.`,
          act:
            `On ${who} look at ${HANGS[says.at].look}. ` +
            `To see where it hangs: sudo snap set lxd daemon.debug=true && sudo systemctl reload snap.lxd.daemon, then read its log. After that`,
        };
      default:
        return assertNever(says);
    }
  },

  'unit-failed-or-disabled': (told) => {
    const { members, says } = told;
    const who = listOf(members);
    const count = members.length;
    switch (says.of) {
      case 'given-up':
        return givenUpWords(who, says);
      case 'switched-off':
        return {
          title: `LXD is switched off on ${who}`,
          cause:
            `The snap or its service is disabled or masked on ${who}, so neither a restart nor a reboot brings LXD back. ` +
            `Somebody did this on purpose; ask before undoing it.`,
          // With both kinds, or a mask, nothing short is right.
          act: `Enable it on the host when it is meant to run${says.by === null ? '' : says.by === 'snap' ? ' (sudo snap enable lxd)' : ` (${ENABLE_SOCKETS} && ${START})`}, then`,
        };
      case 'not-after-reboot':
        return {
          title: `LXD on ${who} runs, and does not come back after a reboot`,
          cause:
            `The sockets that start LXD are disabled on ${who}, as "snap stop --disable" leaves them. ` +
            `Nothing is wrong before the next reboot; after it LXD and ${verb(count, 'its', 'their')} instances stay down.`,
          act: `On ${who}: ${ENABLE_SOCKETS}. Then`,
        };
      case 'broken':
        return {
          title: `snapd calls the LXD snap on ${who} broken`,
          cause:
            `snapd can't read the revision that is installed on ${who}; mostly its file is not mounted. ` +
            `${verb(count, 'That LXD', 'Each of these LXDs')} can't be started again before that is mended, and no refresh works.`,
          act: `On ${who} mount it again: sudo systemctl restart snap-lxd-${says.revision}.mount. Then`,
        };
      default:
        return assertNever(says);
    }
  },

  'socket-missing': ({ members }) => ({
    title: `LXD runs on ${listOf(members)}, but does not answer on its socket`,
    cause:
      `The service is active and its process lives, but its unix socket is missing, refuses, or stays silent. ` +
      `The socket unit may be stopped, the socket file removed, or the daemon hangs. ` +
      `Without it neither the local tools nor Lockstep can ask this daemon anything.`,
    act: 'Look at the socket unit on the host, then',
  }),

  'crash-loop-other-cause': ({ members, says: { line } }) => {
    const who = listOf(members);
    const fails = `${who} ${verb(members.length, 'fails', 'fail')} at every start`;
    if (line === null) {
      return {
        title: `${fails}, and the log does not say why`,
        cause:
          `LXD is started again and again on ${who}, and no line that was recognised explains it. ` +
          `Without a proven cause no repair is offered.`,
        act: `Read its log: sudo journalctl -u snap.lxd.daemon -n 100 on ${who}. Then`,
      };
    }
    const { why, act } = failureWords(line);
    return {
      title: `${fails}: ${quoteWords(line.said)}`,
      cause:
        `Every start of LXD fails on ${who}: ${why}. ` +
        `Versions are not the cause, so a change of recorded numbers would not help, and Lockstep offers none.`,
      act: `${act}, then`,
    };
  },

  'raft-damaged': ({ members, says: { said } }) => ({
    title: `The database files on ${listOf(members)} can't be opened${said === null ? '' : `: ${quoteWords(said)}`}`,
    cause:
      `LXD fails on ${listOf(members)} before it looks at any version: its database engine can't start from the files on disk. ` +
      `Damaged files, a full disk or a taken port do that. ` +
      `Every restart fails in the same way, and no change of the table's content can help. Keep the files as they are and make a copy before anything else.`,
    act: `Before anything else copy /var/snap/lxd/common/lxd/database on ${listOf(members)}. Look at the disk there (df -h, dmesg), then`,
  }),
};

/** LXD says which part it brings up next: that is where it hangs. */
const HANGS = {
  storage: {
    mostly: `Mostly it is storage that does not answer: a pool, a network mount, or a process that can't be ended.`,
    look: 'pools and mounts (zpool status, ceph -s, df -h, ps axo stat,pid,args | grep ^D)',
  },
  networks: {
    mostly: 'It was about to bring up its networks: a bridge, OVN or a firewall tool that does not answer holds it up.',
    look: 'its networks (ip -br link, for OVN: ovs-vsctl show) and at commands that hang (ps axo stat,etime,pid,args --sort=-etime)',
  },
};

type GivenUp = Extract<Told<'unit-failed-or-disabled'>['says'], { readonly of: 'given-up' }>;

function givenUpWords(who: string, { why, line }: GivenUp): FindingWords {
  const failure = why === 'line' && line !== null ? failureWords(line) : null;
  const cause = sentences(
    `LXD failed on ${who} so often or so quickly that systemd stopped trying.`,
    `It will not come up by itself, also when the cause is gone: the unit must be reset and started.`,
    failure !== null
      ? `Why it failed: ${failure.why}.`
      : why === 'unread'
        ? 'What was read of its log does not say why it failed.'
        : 'The newest fatal line in the log says why it failed.',
  );
  const title = `systemd has given up starting LXD on ${who}${line === null ? '' : `: ${quoteWords(line.said)}`}`;
  if (failure !== null) {
    return { title, cause, act: `${failure.act}; then on ${who}: ${START_AGAIN}. How it stands after that` };
  }
  switch (why) {
    case 'versions':
      return { title, cause, act: 'Bring the versions in step, after an approval' };
    case 'unread':
      return {
        title,
        cause,
        act: `Read its log: sudo journalctl -u snap.lxd.daemon -n 100 on ${who}. When the cause is gone: ${START_AGAIN}. How it stands after that`,
      };
    case 'elsewhere':
    case 'line':
      return { title, cause, act: 'Settle the cause first' };
    default:
      return assertNever(why);
  }
}
