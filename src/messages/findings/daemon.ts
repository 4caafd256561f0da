/** A member's own LXD: stopped, given up, hanging, failing. */
import { assertNever } from '../../domain/common/assert-never.ts';
import { formatDuration } from '../time.ts';
import { listTruncated, quoteOutput, joinSentences, inflect } from '../grammar.ts';
import { explainStartupError } from './startup-errors.ts';
import {
  ENABLE_SOCKETS_COMMAND,
  FIND_OTHER_LXD_COMMAND,
  START_LXD_COMMAND,
  RESET_AND_START_LXD_COMMAND,
} from './shell-commands.ts';
import type { FindingText, FindingMessages } from './types.ts';
import type { FindingData } from '../../domain/message-params/finding-params.ts';

type DaemonFindingKind =
  | 'daemon-down'
  | 'unit-failed-or-disabled'
  | 'socket-missing'
  | 'crash-loop-other-cause'
  | 'raft-damaged';

export const DAEMON_FINDING_MESSAGES: FindingMessages<DaemonFindingKind> = {
  'daemon-down': ({ members, says }) => {
    const names = listTruncated(members);
    switch (says.of) {
      case 'stopped':
        return {
          title: `LXD is stopped on ${names}`,
          cause: joinSentences(
            `The service is not active on ${names} and nothing will start it by itself.`,
            `A start compares the versions of all members first: where other findings speak of versions, settle those before starting.`,
            `Even a harmless "lxc" command can start a stopped daemon, and with it the instances that start automatically.`,
            says.heard.length === 0
              ? null
              : `The cluster heard of ${listTruncated(says.heard)} a moment ago all the same: either LXD has just been stopped there, or another LXD runs, as one from apt beside the snap (${FIND_OTHER_LXD_COMMAND}).`,
          ),
          act: 'See whether a start is safe',
        };
      case 'starting':
        return {
          title: `LXD on ${names} is alive, but not ready yet`,
          cause: joinSentences(
            `The daemon runs on ${names}${says.forMs === null ? '' : ` for ${formatDuration(says.forMs)}`} and does not serve yet.`,
            says.isLeaderless
              ? `Its log says that it looks for a leader of the database: other members must run before it can go on.`
              : `It has just been started, or it is about to notice that the others are in step, which takes up to a minute.`,
          ),
          act: 'Look again in a minute',
        };
      case 'hanging':
        return {
          title: `LXD on ${names} was started ${formatDuration(says.forMs)} ago and is still not ready${says.said === null ? '' : `: the last that it says is ${quoteOutput(says.said)}`}`,
          cause:
            `A start takes minutes at most, and this one waits for no other member: it hangs. Every command on ${names} hangs with it; running instances go on. ` +
            `${HANG_HINTS[says.at].likelyCause} ` +
            `Restarting it ends in the same place while that is so.`,
          act:
            `On ${names} look at ${HANG_HINTS[says.at].whatToCheck}. ` +
            `To see where it hangs: sudo snap set lxd daemon.debug=true && sudo systemctl reload snap.lxd.daemon, then read its log. After that`,
        };
      default:
        return assertNever(says);
    }
  },

  'unit-failed-or-disabled': (finding) => {
    const { members, says } = finding;
    const names = listTruncated(members);
    const count = members.length;
    switch (says.of) {
      case 'given-up':
        return formatFailedUnit(names, says);
      case 'switched-off':
        return {
          title: `LXD is switched off on ${names}`,
          cause:
            `The snap or its service is disabled or masked on ${names}, so neither a restart nor a reboot brings LXD back. ` +
            `Somebody did this on purpose; ask before undoing it.`,
          // With both kinds, or a mask, nothing short is right.
          act: `Enable it on the host when it is meant to run${says.by === null ? '' : says.by === 'snap' ? ' (sudo snap enable lxd)' : ` (${ENABLE_SOCKETS_COMMAND} && ${START_LXD_COMMAND})`}, then`,
        };
      case 'not-after-reboot':
        return {
          title: `LXD on ${names} runs, and does not come back after a reboot`,
          cause:
            `The sockets that start LXD are disabled on ${names}, as "snap stop --disable" leaves them. ` +
            `Nothing is wrong before the next reboot; after it LXD and ${inflect(count, 'its', 'their')} instances stay down.`,
          act: `On ${names}: ${ENABLE_SOCKETS_COMMAND}. Then`,
        };
      case 'broken':
        return {
          title: `snapd calls the LXD snap on ${names} broken`,
          cause:
            `snapd can't read the revision that is installed on ${names}; mostly its file is not mounted. ` +
            `${inflect(count, 'That LXD', 'Each of these LXDs')} can't be started again before that is mended, and no refresh works.`,
          act: `On ${names} mount it again: sudo systemctl restart snap-lxd-${says.revision}.mount. Then`,
        };
      default:
        return assertNever(says);
    }
  },

  'socket-missing': ({ members }) => ({
    title: `LXD runs on ${listTruncated(members)}, but does not answer on its socket`,
    cause:
      `The service is active and its process lives, but its unix socket is missing, refuses, or stays silent. ` +
      `The socket unit may be stopped, the socket file removed, or the daemon hangs. ` +
      `Without it neither the local tools nor Lockstep can ask this daemon anything.`,
    act: 'Look at the socket unit on the host, then',
  }),

  'crash-loop-other-cause': ({ members, says: { line } }) => {
    const names = listTruncated(members);
    const headline = `${names} ${inflect(members.length, 'fails', 'fail')} at every start`;
    if (line === null) {
      return {
        title: `${headline}, and the log does not say why`,
        cause:
          `LXD is started again and again on ${names}, and no line that was recognised explains it. ` +
          `Without a proven cause no repair is offered.`,
        act: `Read its log: sudo journalctl -u snap.lxd.daemon -n 100 on ${names}. Then`,
      };
    }
    const { reason, action } = explainStartupError(line);
    return {
      title: `${headline}: ${quoteOutput(line.said)}`,
      cause:
        `Every start of LXD fails on ${names}: ${reason}. ` +
        `Versions are not the cause, so a change of recorded numbers would not help, and Lockstep offers none.`,
      act: `${action}, then`,
    };
  },

  'raft-damaged': ({ members, says: { said } }) => ({
    title: `The database files on ${listTruncated(members)} can't be opened${said === null ? '' : `: ${quoteOutput(said)}`}`,
    cause:
      `LXD fails on ${listTruncated(members)} before it looks at any version: its database engine can't start from the files on disk. ` +
      `Damaged files, a full disk or a taken port do that. ` +
      `Every restart fails in the same way, and no change of the table's content can help. Keep the files as they are and make a copy before anything else.`,
    act: `Before anything else copy /var/snap/lxd/common/lxd/database on ${listTruncated(members)}. Look at the disk there (df -h, dmesg), then`,
  }),
};

/** LXD says which part it brings up next: that is where it hangs. */
const HANG_HINTS = {
  storage: {
    likelyCause: `Mostly it is storage that does not answer: a pool, a network mount, or a process that can't be ended.`,
    whatToCheck: 'pools and mounts (zpool status, ceph -s, df -h, ps axo stat,pid,args | grep ^D)',
  },
  networks: {
    likelyCause:
      'It was about to bring up its networks: a bridge, OVN or a firewall tool that does not answer holds it up.',
    whatToCheck:
      'its networks (ip -br link, for OVN: ovs-vsctl show) and at commands that hang (ps axo stat,etime,pid,args --sort=-etime)',
  },
};

type FailedUnitParams = Extract<FindingData<'unit-failed-or-disabled'>['says'], { readonly of: 'given-up' }>;

function formatFailedUnit(names: string, { why, line }: FailedUnitParams): FindingText {
  const failure = why === 'line' && line !== null ? explainStartupError(line) : null;
  const cause = joinSentences(
    `LXD failed on ${names} so often or so quickly that systemd stopped trying.`,
    `It will not come up by itself, also when the cause is gone: the unit must be reset and started.`,
    failure !== null
      ? `Why it failed: ${failure.reason}.`
      : why === 'unread'
        ? 'What was read of its log does not say why it failed.'
        : 'The newest fatal line in the log says why it failed.',
  );
  const title = `systemd has given up starting LXD on ${names}${line === null ? '' : `: ${quoteOutput(line.said)}`}`;
  if (failure !== null) {
    return {
      title,
      cause,
      act: `${failure.action}; then on ${names}: ${RESET_AND_START_LXD_COMMAND}. How it stands after that`,
    };
  }
  switch (why) {
    case 'versions':
      return { title, cause, act: 'Bring the versions in step, after an approval' };
    case 'unread':
      return {
        title,
        cause,
        act: `Read its log: sudo journalctl -u snap.lxd.daemon -n 100 on ${names}. When the cause is gone: ${RESET_AND_START_LXD_COMMAND}. How it stands after that`,
      };
    case 'elsewhere':
    case 'line':
      return { title, cause, act: 'Settle the cause first' };
    default:
      return assertNever(why);
  }
}
