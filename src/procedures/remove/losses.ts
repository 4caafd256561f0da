/** Decides which instances of a dead member are moved and where to, and lists the records that are then deleted. */
import { sha256 } from '../../domain/common/canonical-json.ts';
import { type MemberName, memberNames } from '../../domain/common/ids.ts';
import { getDaemonRules } from '../../domain/observation/daemon-rules.ts';
import { canHost } from '../../domain/maintenance/instance-fate.ts';
import { findVmError } from '../../domain/maintenance/stop-checks/targets.ts';
import type { AbandonedInstance, RemoveTypes, RescuedInstance } from '../../domain/plan/operations/removal.ts';
import { parseReleaseVersion } from '../../domain/observation/release.ts';
import {
  type MemberRecord,
  RECORD_KINDS,
  type RemovalFacts,
  type StrandedInstance,
} from '../../domain/observation/removal-facts.ts';
import type { PlannerContext, ReachedMember } from '../shared/planner-context.ts';
import { getPackaging } from '../../domain/observation/packaging.ts';

interface Rescue extends RescuedInstance {
  readonly id: number;
  readonly hasBackups: boolean;
}

export interface Losses {
  readonly rescues: readonly Rescue[];
  readonly abandoned: readonly AbandonedInstance[];
  readonly lost: RemoveTypes['details']['lost'];
  /** The hash of the records that the member still has after the rescues. */
  readonly recordsSha256: string;
}

export function assessLosses(
  context: PlannerContext,
  facts: RemovalFacts,
  survivors: readonly ReachedMember[],
  options: RemoveTypes['options'],
): Losses {
  const { rescues, abandoned } = assignTargets(context, facts, survivors, options);
  const moved = new Set<number | null>(rescues.map(({ id }) => id));
  const left = facts.records.filter(({ instance }) => !moved.has(instance));
  // An instance's backups are files on the dead member, even if the instance is on shared storage.
  const lost = facts.records.filter(({ kind, instance }) => kind === 'instance-backup' || !moved.has(instance));
  return {
    rescues,
    abandoned,
    lost: RECORD_KINDS.map((kind) => ({ kind, names: lost.filter((one) => one.kind === kind).map(labelRecord) }))
      .filter(({ names }) => names.length > 0)
      .map(({ kind, names }) => ({ kind, names: names.toSorted() })),
    recordsSha256: sha256(left.map(({ entry }) => entry).join('\n')),
  };
}

/** As in an evacuation, each instance goes to the member with the fewest. An approved plan keeps its targets. */
function assignTargets(
  context: PlannerContext,
  facts: RemovalFacts,
  survivors: readonly ReachedMember[],
  options: RemoveTypes['options'],
): Pick<Losses, 'rescues' | 'abandoned'> {
  const available = survivors.filter(({ liveRow }) => liveRow?.state === 'created');
  const withoutVms = memberNames(available.filter((survivor) => findVmError(survivor.facts) !== null));
  const counts = new Map(facts.members.map(({ name, instances }) => [name, instances]));
  const approved = listApprovedTargets(context);
  const withBackups = new Set(
    facts.records.filter(({ kind }) => kind === 'instance-backup').map((one) => one.instance),
  );
  const rescues: Rescue[] = [];
  const abandoned: AbandonedInstance[] = [];
  for (const instance of facts.instances.toSorted((a, b) => a.id - b.id)) {
    const { id, project, name, sharedDriver } = instance;
    if (sharedDriver === null) continue;
    const able = available.filter((survivor) => canRescue(survivor, sharedDriver));
    const candidates = able
      .map(({ member }) => member)
      .filter((member) => facts.members.some((one) => one.name === member && canHost(one, instance)))
      .toSorted((a, b) => (counts.get(a) ?? 0) - (counts.get(b) ?? 0));
    // A member that cannot run a virtual machine is the last choice, because an abandoned one is lost.
    const fit = candidates.filter((member) => !instance.isVm || !withoutVms.includes(member));
    const to = candidates.find((member) => member === approved.get(id)) ?? fit[0] ?? candidates[0];
    if (options['no-rescue'] === true) abandoned.push({ project, name, why: 'no-rescue' });
    else if (to === undefined) {
      abandoned.push({ project, name, why: able.length < available.length ? 'old-lxd' : 'no-target' });
    } else {
      counts.set(to, (counts.get(to) ?? 0) + 1);
      rescues.push({ id, project, name, to, after: predictState(instance), hasBackups: withBackups.has(id) });
    }
  }
  return { rescues, abandoned };
}

function listApprovedTargets({ input }: PlannerContext): ReadonlyMap<number, MemberName> {
  const steps = input.approved?.stages.flatMap((stage) => stage.steps) ?? [];
  return new Map(
    steps.flatMap(({ member, call }) =>
      call.kind === 'rescue-instances' ? call.instances.map((id) => [id, member] as const) : [],
    ),
  );
}

/** An unknown version is tried, because a failed move only pauses the run. */
function canRescue({ facts, version }: ReachedMember, driver: string): boolean {
  const running = parseReleaseVersion(facts.api?.version ?? '');
  if (driver === 'ceph' || running === null) return true;
  return getDaemonRules(getPackaging(facts), running, version).has('rescuesOnAnyDriver');
}

function predictState({ wasRunning, usesLocalVolume }: StrandedInstance): RescuedInstance['after'] {
  if (!wasRunning) return 'stopped';
  return usesLocalVolume ? 'needs-volume' : 'started';
}

const FINGERPRINT_LENGTH = 12;

/** For example `web1`, `shop/web1/snap0`, `data (local)` or `3f1c09a2b7e4 (ubuntu)`. */
function labelRecord({ kind, project, place, name }: MemberRecord): string {
  const own = kind === 'image' ? name.slice(0, FINGERPRINT_LENGTH) : name;
  return `${project === 'default' ? '' : `${project}/`}${own}${place === '' ? '' : ` (${place})`}`;
}
