/** What Lockstep says and advises about its access to a member: SSH, sudo and the member program. */
import { assertNever } from '../../domain/common/assert-never.ts';
import { type MemberName } from '../../domain/common/ids.ts';
import type { FindingData } from '../../domain/finding/finding-kinds.ts';
import type { AccessParams } from '../../domain/finding/kinds/access.ts';
import type { Packaging } from '../../domain/observation/packaging.ts';
import { buildRequest } from '../../domain/plan/operations/requests.ts';
import type { MemberCommand } from '../../domain/remediation/shell-command.ts';
import { draftManual, type StepDraft, type Subject } from '../shared/step-drafts.ts';
import type { PlannerContext } from '../../procedures/shared/planner-context.ts';
import { inflect, joinSentences, listTruncated } from '../../text/grammar.ts';
import { PROGRAM_PATH } from '../../text/member-program.ts';
import { formatSeconds } from '../../text/time.ts';
import type { AdviceTable, FindingText } from '../shared/advice-table.ts';
import { formatSilence, THEN_DOCTOR } from '../shared/phrases.ts';

const HOST_KEY_FIXES: Readonly<Record<FindingData<'host-key-changed'>['says']['reason'], (names: string) => string>> = {
  changed: (names) => `Verify the fingerprint on the console of ${names}, and update known_hosts`,
  revoked: (names) => `Generate a new host key on ${names}, and add it to known_hosts`,
  unknown: (names) => `Verify the fingerprint of ${names}, and add the key to known_hosts`,
  'known-hosts-unreadable': () => 'Fix the path or the permissions of known_hosts',
};

export const ACCESS_ADVICE: AdviceTable<keyof AccessParams> = {
  'member-unreachable': {
    describe: ({ members, says }, pkg) => {
      const { isEverybody, heard, alive = [], down = [], longGone, answering } = says;
      if (answering?.members.length === members.length) return formatAnsweringHosts(members, answering, pkg);
      const names = listTruncated(members);
      const others = members.filter((member) => !down.includes(member));
      const uncertain = others.filter((member) => !alive.includes(member));
      const describe = (group: readonly string[], state: string): readonly string[] =>
        group.length === 0 ? [] : [`${listTruncated(group)} ${inflect(group.length, 'is', 'are')} ${state}`];
      return {
        name: isEverybody
          ? 'No member is reachable over SSH'
          : [...describe(down, 'down'), ...describe(others, 'unreachable over SSH')].join(', and '),
        details: isEverybody ? `Lockstep tried ${names}` : undefined,
        cause: joinSentences(
          formatSilence({ members, says }),
          down.length === 0
            ? null
            : `Neither Lockstep nor the cluster can reach ${listTruncated(down)}, so ${inflect(down.length, 'the host is', 'the hosts are')} probably off or disconnected. A network partition looks the same, and would leave the instances running.`,
          uncertain.length === 0
            ? null
            : `Lockstep could not probe ${listTruncated(uncertain)}, so ${pkg.product} there may or may not be running. The problem may be the host, the network or the SSH settings.`,
          ...heard
            .filter(({ member }) => down.length > 1 || others.includes(member))
            .map(({ member, agoS, isLost }) => {
              if (isLost) return `The cluster has had no heartbeat from ${member} for ${formatSeconds(agoS)} either.`;
              const heartbeat = `The cluster had a heartbeat from ${member} ${formatSeconds(agoS)} before this check`;
              return alive.includes(member)
                ? `${heartbeat}, after SSH first failed, so ${pkg.product} is running there and only the route from the Lockstep host is broken.`
                : `${heartbeat}, but the host may have failed since.`;
            }),
          answering === undefined
            ? null
            : `The other members can still connect to ${pkg.product} on ${listTruncated(answering.members)}, so that host is up.`,
          ...formatLongAbsence(longGone),
          isEverybody ? null : `The other findings cover only the reachable members.`,
        ),
      };
    },
    steps: draftReach,
  },
  'auth-failed': {
    describe: ({ members }, pkg) => ({
      name: `SSH authentication failed on ${listTruncated(members)}`,
      cause:
        `Lockstep reached ${listTruncated(members)} but could not log in with the configured user and key, so the state of ${pkg.product} there is unknown. ` +
        `Either the key is not in the user's authorized_keys, the configuration has the wrong user or key, ` +
        `or the key or ssh-agent on the Lockstep host is unusable. The evidence shows which.`,
    }),
    steps: ({ members, names }) => draftAccess(members, `Set up the SSH key on ${names}`),
  },
  'host-key-changed': {
    describe: ({ members, says: { reason } }, pkg) => {
      const names = listTruncated(members);
      switch (reason) {
        case 'changed':
          return {
            name: `The SSH host key of ${names} has changed`,
            cause:
              `${names} presented a host key that does not match known_hosts. Either the host was reinstalled, the address now belongs to another machine, or this is a man-in-the-middle attack. ` +
              `Lockstep did not log in or send anything. Verify the fingerprint on the host's own console before you trust it.`,
          };
        case 'revoked':
          return {
            name: `The SSH host key of ${names} is revoked`,
            cause:
              `The key that ${names} presented is marked @revoked in known_hosts, which means that it must never be trusted again. ` +
              `Lockstep did not log in or send anything.`,
          };
        case 'unknown':
          return {
            name: `The SSH host key of ${names} is not in known_hosts`,
            cause:
              `The configured known_hosts file has no entry for ${names}, and Lockstep never trusts a key on first use. ` +
              `It did not log in, so the state of ${pkg.product} there is unknown.`,
          };
        case 'known-hosts-unreadable':
          return {
            name: 'Lockstep cannot read known_hosts',
            details: `the host key of ${names} was rejected`,
            cause:
              `Lockstep cannot verify host keys without the known_hosts file, and it never logs in to an unverified host. ` +
              `The problem is on the Lockstep host, not on the members.`,
          };
        default:
          return assertNever(reason);
      }
    },
    steps: ({ members, names, says }) => draftAccess(members, HOST_KEY_FIXES[says.reason](names)),
  },
  'sudo-refused': {
    describe: ({ members }, pkg) => ({
      name: `Passwordless sudo failed on ${listTruncated(members)}`,
      cause:
        `The SSH login to ${listTruncated(members)} succeeded but passwordless sudo failed, and only root can read ${pkg.product}'s files and database. ` +
        `The state of ${pkg.product} there is unknown. Either the configured user has no sudoers rule, or sudo is not installed.`,
    }),
    steps: ({ members, names }) =>
      draftAccess(members, `Install the sudoers rule on ${names}, or log in as root and set "sudo: false"`),
  },
  'not-root': {
    describe: ({ members }, pkg) => ({
      name: `The probe did not run as root on ${listTruncated(members)}`,
      cause:
        `Only root can read ${pkg.product}'s database files and log, and membership in its group is not enough. ` +
        `Lockstep therefore cannot diagnose an outage on ${listTruncated(members)}, and any other finding about ${inflect(members.length, 'it', 'them')} may be incomplete.`,
    }),
    steps: ({ members, names, says }, context) =>
      says.isInstalled
        ? draftAccess(
            members,
            `Repeat the member setup on ${names}, with your own SSH login`,
            listSetups(context, members),
          )
        : draftAccess(members, `Set "sudo: true" in the cluster's ssh section of clusters.yaml`),
  },
  'program-missing': {
    describe: ({ members }, pkg) => ({
      name: `lockstep-member is not installed on ${listTruncated(members)}`,
      cause:
        `The SSH login to ${listTruncated(members)} succeeded, but ${PROGRAM_PATH} does not exist there, so the state of ${pkg.product} is unknown. ` +
        `The read-only and restricted access modes need this program on every member.`,
    }),
    steps: ({ members, names }, context) =>
      draftAccess(
        members,
        `Install lockstep-member on ${names}, with your own SSH login`,
        listSetups(context, members),
      ),
  },
  'program-refused': {
    describe: ({ members }, pkg) => ({
      name: `lockstep-member rejected the probe on ${listTruncated(members)}`,
      cause:
        `Lockstep's key can only run lockstep-member on ${listTruncated(members)}, and the program rejected the request, so the state of ${pkg.product} there is unknown. ` +
        `This happens if clusters.yaml has ssh.access: shell, which is the default, for a member that was set up with lockstep member-setup.`,
    }),
    steps: ({ members }) => draftAccess(members, 'Check that ssh.access in clusters.yaml is read-only or restricted'),
  },
  'program-outdated': {
    describe: ({ members }) => ({
      name: `lockstep-member is outdated on ${listTruncated(members)}`,
      cause:
        `The program on ${listTruncated(members)} was installed by a different version of Lockstep. ` +
        'Status checks and monitoring work, but may lack newer checks. ' +
        `Every run with a step on ${listTruncated(members)} is refused until the program is updated, even a recovery. ` +
        "Run the update as yourself on Lockstep's host, because it logs in with your own SSH.",
    }),
    steps: draftProgramUpdate,
  },
};

/** The other members ignore an evacuated member when they compare versions. */
function formatLongAbsence(longGone: AccessParams['member-unreachable']['longGone']): readonly (string | null)[] {
  if (longGone === null) return [];
  const { members, target, evacuated = [], empty = [] } = longGone;
  const awaited = members.filter((member) => !evacuated.includes(member));
  return [
    awaited.length === 0 ? null : `The next upgrade would wait for ${listTruncated(awaited)}.`,
    empty.length === members.length
      ? null
      : `Once a host is known to be off, its instances on shared storage can be moved to ${target}.`,
  ];
}

function formatAnsweringHosts(
  members: readonly string[],
  { isStopping }: { readonly isStopping: boolean },
  pkg: Packaging,
): FindingText {
  const names = listTruncated(members);
  const evidence = `Lockstep cannot log in to ${names} and the cluster gets no heartbeat, but the other members can still connect to ${pkg.product} there, so the host is up and its instances may be running.`;
  if (!isStopping) {
    return {
      name: `${names} ${inflect(members.length, 'is', 'are')} up, but unresponsive`,
      details: 'no SSH and no heartbeat',
      cause: `${evidence} The host may be overloaded, or hung on its storage.`,
    };
  }
  return {
    name: `${names} ${inflect(members.length, 'is', 'are')} stuck in a shutdown`,
    details: `SSH is gone, but ${pkg.product} still answers`,
    cause: `${evidence} ${pkg.product} rejects heartbeats with status 503, which means that it is shutting down. It usually hangs there because storage or OVN stopped before it did.`,
  };
}

function draftReach(
  { members, names, product, says }: Subject<'member-unreachable'>,
  context: PlannerContext,
): StepDraft {
  const { heard, down = [], answering } = says;
  const part = members.every((member) => down.includes(member)) ? 'power' : 'host';
  const atConsole =
    answering?.isStopping === true
      ? `On the console of ${names}, see what the shutdown waits for, and reset the host if that is ${product}`
      : `Look at the console of ${names}, and restart the host if it does not respond there`;
  const check = wereEvacuatedForWork(members, context)
    ? `Ask whether someone is working on ${names}, which ${inflect(members.length, 'was', 'were')} evacuated, and if not, check the ${part} and network`
    : `Check the ${part} and network of ${names}`;
  const text = answering?.members.length === members.length ? atConsole : check;
  const lost = heard.find(({ member, isLost }) => isLost && answering?.members.includes(member) !== true);
  const operations = lost === undefined ? [] : [buildRequest('remove', [lost.member])];
  const draft = { ...draftManual('reach-host', members, text), lockstep: THEN_DOCTOR, operations };
  // A host that hangs in its shutdown is lost to every service already.
  return text === atConsole && answering?.isStopping !== true ? { ...draft, mayReboot: true } : draft;
}

/** Automatic healing evacuates a host because it is down, so that does not count. Neither does a run that has not finished. */
function wereEvacuatedForWork(members: readonly MemberName[], { input }: PlannerContext): boolean {
  const evacuated = input.diagnosis.findings.flatMap((finding) =>
    finding.kind === 'member-evacuated' ? finding.members.filter((one) => !finding.says.healed?.includes(one)) : [],
  );
  const left = (input.observation.undone ?? []).flatMap((work) => (work.of === 'evacuation' ? work.member : []));
  return members.every((member) => evacuated.includes(member) && !left.includes(member));
}

function draftAccess(members: readonly MemberName[], text: string, commands: readonly MemberCommand[] = []): StepDraft {
  return { ...draftManual('fix-access', members, text), commands, lockstep: THEN_DOCTOR };
}

function listSetups({ input }: PlannerContext, members: readonly MemberName[]): readonly MemberCommand[] {
  return input.observation.members
    .filter(({ member }) => members.includes(member))
    .map(({ host, port }) => ({
      member: null,
      run: { of: 'set-up-member', cluster: input.cluster.name, host: { host, port } },
    }));
}

function draftProgramUpdate({ members, names }: Subject<'program-outdated'>): StepDraft {
  const text = `Update lockstep-member on ${names}, with your own SSH login`;
  return draftAccess(members, text, [{ member: null, run: { of: 'update-program' } }]);
}
