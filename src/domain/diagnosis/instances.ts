/** Rules that compare the instances that run on each host with the cluster's records. */
import type { FindingKind } from '../finding/finding-kinds.ts';
import { groupCopies, readPlacement, type InstanceCopy, type Placement } from '../cluster/instances.ts';
import { listLiving } from '../cluster/history.ts';
import { isStandalone, type DiagnosisContext, type ReachableMember } from './diagnosis-context.ts';
import { createFinding, type Finding } from '../finding/finding.ts';
import { hasLiveDatabase, isMemberOnline } from './version-skew.ts';
import { findSilenceMs } from './connectivity.ts';
import { memberNames, rowEvidence, toSingleLine } from './rule-helpers.ts';
import type { MemberName } from '../common/ids.ts';
import type { FindingData } from '../message-params/finding-params.ts';
import { buildNextCommand } from '../finding/remediation.ts';

/** A finding names at most this many instances. The others follow once these are resolved. */
const MAX_LISTED = 50;

/** These hosts may not be the members that they seem to be, so equal names there prove nothing. */
const DOUBTS_IDENTITY: ReadonlySet<FindingKind> = new Set([
  'inventory-mismatch',
  'cluster-split',
  'member-removed',
  'not-clustered',
]);

interface Survey extends Placement {
  readonly context: DiagnosisContext;
  readonly hosts: readonly ReachableMember[];
  readonly copies: ReadonlyMap<string, readonly InstanceCopy[]>;
  /** The members that the cluster does not hear, whose instances no operation can be moving. */
  readonly cutOff: ReadonlySet<string>;
}

export function instanceRules(context: DiagnosisContext, earlier: readonly Finding[]): readonly Finding[] {
  const doubted = new Set(earlier.flatMap(({ kind, members }) => (DOUBTS_IDENTITY.has(kind) ? members : [])));
  const living = listLiving(context.reached).filter((node) => !doubted.has(node.member) && !isStandalone(node));
  const hosts = living.filter((node) => node.history === 'current');
  const heard = hosts.filter(
    (node) => isMemberOnline(node) && findSilenceMs(context, node) === null && hasLiveDatabase(node),
  );
  const cutOff = new Set(memberNames(living.filter((node) => !heard.includes(node))));
  const placement = readPlacement(hosts);
  // The operations of a member that has died stay in the database.
  const moving = new Set(memberNames(heard).filter((member) => placement.moving.has(member)));
  const survey = { ...placement, moving, context, hosts, copies: groupCopies(hosts), cutOff };
  // A survivor that a quorum recovery has not reached has outdated records, but its instances run all the same.
  const duplicates = checkDuplicates({ ...survey, hosts: living, copies: groupCopies(living) });
  return [...duplicates, ...checkStrays(survey), ...checkLeftStopped(survey)];
}

/** A live migration runs the instance on both members. Without records, any virtual machine may be in one. */
function mayBeMoving({ moving, cutOff, isComplete, locations }: Survey, copies: readonly InstanceCopy[]): boolean {
  if (copies.some(({ member }) => cutOff.has(member))) return false;
  if (!isComplete) return copies.every(({ isVm }) => isVm === true);
  return copies.some(({ member, name }) => moving.has(member) || moving.has(locations.get(name) ?? ''));
}

/** Returns the copy to keep: the recorded one, or else the only one on a member that works and is not evacuated. */
function findRightfulMember({ locations, cutOff, hosts }: Survey, copies: readonly InstanceCopy[]): MemberName | null {
  const recorded = copies.find(({ name, member }) => locations.get(name) === member);
  const working = copies.filter(
    ({ member }) => !cutOff.has(member) && hosts.some((one) => one.member === member && one.row?.state === 'created'),
  );
  return (recorded ?? (working.length === 1 ? working[0] : undefined))?.member ?? null;
}

function checkDuplicates(survey: Survey): readonly Finding[] {
  const duplicated = [...survey.copies.values()].filter((copies) => copies.length > 1 && !mayBeMoving(survey, copies));
  const surplus = duplicated.flatMap((copies) => {
    const other = findRightfulMember(survey, copies);
    return copies.filter(({ member }) => member !== other).map((copy) => ({ ...copy, other }));
  });
  return [
    ...report(
      survey,
      surplus.filter(({ other }) => other !== null),
      'decided',
    ),
    ...report(
      survey,
      surplus.filter(({ other }) => other === null),
      'undecided',
    ),
  ];
}

function checkStrays(survey: Survey): readonly Finding[] {
  const { copies, locations, isComplete, cutOff, hosts } = survey;
  const evacuated = new Set(
    memberNames(hosts.filter(({ row, member }) => row?.state === 'evacuated' && !cutOff.has(member))),
  );
  const single = [...copies.values()]
    .filter((all) => all.length === 1 && !(isComplete && mayBeMoving(survey, all)))
    .flat()
    .map((copy) => ({ ...copy, other: locations.get(copy.name) ?? null }));
  const unrecorded = isComplete ? single.filter(({ other }) => other === null) : [];
  const elsewhere = isComplete ? single.filter(({ other, member }) => other !== null && other !== member) : [];
  const remaining = single.filter(({ other, member }) => evacuated.has(member) && (other === member || !isComplete));
  return [
    ...report(survey, elsewhere, 'elsewhere'),
    ...report(survey, remaining, 'evacuated'),
    ...report(survey, unrecorded, 'unrecorded'),
  ];
}

function report(
  { context, hosts }: Survey,

  copies: readonly (InstanceCopy & { readonly other: string | null })[],
  of: FindingData<'instance-duplicated' | 'instance-stray'>['says']['of'],
): readonly Finding[] {
  if (copies.length === 0) return [];
  const members = new Set(copies.map(({ member }) => member));
  const affected = hosts.filter(({ member }) => members.has(member));
  const listed = copies.slice(0, MAX_LISTED).map(({ name, member, pid, isVm, other }) => ({
    name: toSingleLine(name),
    member,
    pid,
    isVm: isVm === true,
    other,
  }));
  const says = { copies: listed, count: new Set(copies.map(({ name }) => name)).size };
  const data: FindingData =
    of === 'decided' || of === 'undecided'
      ? { kind: 'instance-duplicated', members: memberNames(affected), says: { of, ...says } }
      : { kind: 'instance-stray', members: memberNames(affected), says: { of, ...says } };
  return [
    createFinding(data, {
      severity: data.kind === 'instance-duplicated' ? 'critical' : 'warning',
      evidence: rowEvidence(
        context,
        affected.flatMap(({ row }) => row ?? []),
      ),
      command: buildNextCommand('status', context.cluster),
    }),
  ];
}

/** A host that was not read may run the instance, and a restore starts those on an evacuated member. */
function checkLeftStopped({
  context,
  hosts,
  copies,
  locations,
  isComplete,
  moving,
  cutOff,
}: Survey): readonly Finding[] {
  const areAllRead = hosts.filter(({ facts }) => facts.instances !== null).length === context.members.length;
  if (!areAllRead || !isComplete || moving.size > 0) return [];
  const stopped = (context.observation.interrupted ?? []).flatMap(({ name, run }) => {
    const node = hosts.find(({ member }) => member === locations.get(name));
    const canStart = node?.row?.state === 'created' && !cutOff.has(node.member);
    return canStart && !copies.has(name) ? [{ name, run, member: node.member }] : [];
  });
  const [first] = stopped;
  if (first === undefined) return [];
  const affected = hosts.filter((node) => stopped.some(({ member }) => member === node.member));
  const instances = stopped.slice(0, MAX_LISTED).map(({ name, member }) => ({ name, member }));
  return [
    createFinding(
      {
        kind: 'instance-left-stopped',
        members: memberNames(affected),
        says: { run: first.run, instances, count: stopped.length },
      },
      {
        severity: 'warning',
        evidence: rowEvidence(
          context,
          affected.flatMap(({ row }) => row ?? []),
        ),
        command: buildNextCommand('status', context.cluster),
      },
    ),
  ];
}
