/** The steps for members that Lockstep cannot reach, log in to or read completely. */
import { type MemberName, memberNames } from '../../../domain/common/ids.ts';
import { suggestsRecovery } from '../../../domain/finding/finding.ts';
import { buildNextCommand } from '../../../domain/remediation/next-command.ts';
import type { EssentialPart } from '../../../domain/finding/kinds/probe.ts';
import type { FindingData } from '../../../domain/finding/finding-kinds.ts';
import { buildRequest } from '../../../domain/plan/operations/requests.ts';
import type { MemberCommand } from '../../../domain/remediation/shell-command.ts';
import type { PlannerContext } from '../../../procedures/shared/planner-context.ts';
import {
  buildPart,
  draftManual,
  draftWait,
  type StepDraft,
  type StepRules,
  type Subject,
  draftSnapdRestart,
  draftSymptom,
} from '../step-drafts.ts';
import { deferRestart } from './daemon.ts';
import { listTruncated } from '../../../text/grammar.ts';

const THEN_DOCTOR = { role: 'follows', command: buildNextCommand('doctor') } as const;

const HOST_KEY_FIXES: Readonly<Record<FindingData<'host-key-changed'>['says']['reason'], (names: string) => string>> = {
  changed: (names) => `Verify the fingerprint on the console of ${names}, and update known_hosts`,
  revoked: (names) => `Generate a new host key on ${names}, and add it to known_hosts`,
  unknown: (names) => `Verify the fingerprint of ${names}, and add the key to known_hosts`,
  'known-hosts-unreadable': () => 'Fix the path or the permissions of known_hosts',
};

export const ACCESS_STEPS = {
  'member-unreachable': draftReach,
  'auth-failed': ({ members, names }) => draftAccess(members, `Set up the SSH key on ${names}`),
  'host-key-changed': ({ members, names, says }) => draftAccess(members, HOST_KEY_FIXES[says.reason](names)),
  'sudo-refused': ({ members, names }) =>
    draftAccess(members, `Install the sudoers rule on ${names}, or log in as root and set "sudo: false"`),
  'not-root': ({ members, names, says }, context) =>
    says.isInstalled
      ? draftAccess(
          members,
          `Repeat the member setup on ${names}, with your own SSH login`,
          listSetups(context, members),
        )
      : draftAccess(members, `Set "sudo: true" in the cluster's ssh section of clusters.yaml`),
  'program-missing': ({ members, names }, context) =>
    draftAccess(members, `Install lockstep-member on ${names}, with your own SSH login`, listSetups(context, members)),
  'program-refused': ({ members }) =>
    draftAccess(members, 'Check that ssh.access in clusters.yaml is read-only or restricted'),
  'program-outdated': draftProgramUpdate,
  'probe-incomplete': ({ members, names, says }, context) => {
    if (says.of === 'nobody') return draftManual('edit-configuration', members, 'Add the members to clusters.yaml');
    const restart = says.of === 'parts' ? draftSilentSnapd(context, members, says.parts) : null;
    if (restart !== null) return restart;
    if (says.of !== 'slow') return draftRecheck(members);
    const text = `Reduce the load on ${names}, or raise ssh.timeout in clusters.yaml to give the probe more time`;
    const isProbed = members.every((member) => memberNames(context.reached).includes(member));
    return (isProbed ? deferRestart(context, members) : null) ?? draftManual('reach-host', members, text);
  },
  'check-incomplete': ({ members }) => draftRecheck(members),
  'source-unreadable': ({ members, names, says }) => {
    if (says.of === 'pool') {
      const check = `On ${names}, look for disk errors and hanging processes, and check that an instance in the pool can write`;
      return draftManual('investigate', members, check, 'kernel-log', 'blocked-processes');
    }
    const text = {
      ceph: 'Make "ceph health" work as root on at least one member',
      load: 'Find out what loads the hosts, and check the service by hand',
      problem: 'Check by hand whether the problem has ended, and find out what Lockstep cannot read',
    }[says.of];
    return { ...draftManual('investigate', members, text), lockstep: THEN_DOCTOR };
  },
} satisfies Partial<StepRules<FindingData['kind']>>;

/** One incomplete probe is usually followed by a complete one. */
function draftRecheck(members: readonly MemberName[]): StepDraft {
  const text = `Find out what Lockstep cannot read on ${listTruncated(members)}`;
  return draftWait(members, undefined, { instead: { ...draftSymptom(members, text), lockstep: THEN_DOCTOR } });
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

function draftProgramUpdate(
  { members, names, product, says: { harmful } }: Subject<'program-outdated'>,
  context: PlannerContext,
): StepDraft {
  const hosts = context.input.observation.members
    .filter(({ member }) => members.includes(member))
    .map(({ host, port }) => ({ host, port }));
  const text = `Update lockstep-member on ${names}${harmful === undefined ? '' : ' now'}, with your own SSH login`;
  const update = draftAccess(members, text, [{ member: null, run: { of: 'update-program', hosts } }]);
  const restart = `After the update, restart ${product} with the restart command, or by hand on one member at a time, each time once all are online (instances keep running)`;
  const all = memberNames(context.reached);
  return harmful === undefined ? update : { ...update, choices: [buildPart(restart, all, { of: 'reload' })] };
}

function draftReach({ members, names, product, says }: Subject<'member-unreachable'>): StepDraft {
  const { heard, down = [], answering } = says;
  const part = members.every((member) => down.includes(member)) ? 'power' : 'host';
  const atConsole =
    answering?.isStopping === true
      ? `On the console of ${names}, see what the shutdown waits for, and reset the host if that is ${product}`
      : `Look at the console of ${names}, and restart the host if it does not respond there`;
  const text = answering?.members.length === members.length ? atConsole : `Check the ${part} and network of ${names}`;
  const lost = heard.find(({ member, isLost }) => isLost && answering?.members.includes(member) !== true);
  const operations = lost === undefined ? [] : [buildRequest('remove', [lost.member])];
  return { ...draftManual('reach-host', members, text), lockstep: THEN_DOCTOR, operations };
}

/** A recovery cannot be planned without snapd. If more is unread, or a host is overloaded, the fault is not in snapd. */
function draftSilentSnapd(
  context: PlannerContext,
  members: readonly MemberName[],
  unread: readonly EssentialPart[],
): StepDraft | null {
  if (!context.input.diagnosis.findings.some(suggestsRecovery)) return null;
  if (unread.some((part) => part !== 'snap')) return null;
  if (context.reached.some(({ facts }) => facts.overload !== undefined)) return null;
  return draftSnapdRestart(context, members);
}
