/** What proves that the one row is the cause. It is a claim about the row and never about the member: that it will not come back only a person can know. */
import { isSkewFailure, newestFatal, waitsFor } from '../../diagnosis/log.ts';
import { namesOf } from '../../diagnosis/text.ts';
import type { NodeRow } from '../../observation/observation.ts';
import { guardFindings } from '../shared/guard-findings.ts';
import { guardHealth } from '../shared/guard-health.ts';
import { guardMembers } from '../shared/guard-members.ts';
import { guardTrack, guardVersionsOfDeadRow, schemasOf } from '../shared/guard-versions.ts';
import { notNow, whereTrue, when, withoutRepeats, type Reason } from '../shared/reasons.ts';
import { inPhase, type PlannerView, type ReachedMember } from '../shared/view.ts';
import { deadRowView, findDead, raises } from './dead.ts';

/** Whoever was heard of by LXD within this is not dead, whatever SSH says. Three times LXD's own default patience. */
const SILENT_MS = 60_000;

export function against(whole: PlannerView): readonly Reason[] {
  const view = deadRowView(whole);
  const first = [...guardDead(view), ...guardNobodyServes(view)];
  if (first.length > 0) return withoutRepeats(first);
  const found = withoutRepeats([
    ...guardMembers(view).filter(({ code }) => code !== 'member-unreachable'),
    ...guardVersionsOfDeadRow(view),
    ...guardSchemas(view),
    ...(raises(view) ? [] : guardTrack(view)),
    ...guardOtherRows(view),
    ...guardCause(view),
    ...guardHealth(view),
    ...guardFindings(view, ['member-unreachable']),
  ]);
  return found.length > 0 ? found : guardOdd(view);
}

function guardDead(view: PlannerView): readonly Reason[] {
  const unreached = view.members.filter(({ facts }) => facts === null);
  if (unreached.length === 0) return [{ code: 'member-not-dead', says: { of: 'all-answer' } }];
  if (unreached.length > 1) {
    return [{ code: 'member-unreachable', says: { of: 'several-silent', members: namesOf(unreached) } }];
  }
  return [
    ...whereTrue(
      unreached,
      ({ member }) => !isSilent(view, member),
      'member-not-dead',
      (members) => ({ of: 'host-answers', members }),
    ),
    ...whereTrue(
      unreached,
      ({ row }) => isHeardOf(view, row),
      'member-not-dead',
      (members) => ({ of: 'heard-of', members }),
    ),
    ...whereTrue(
      unreached,
      ({ row }) => row?.heartbeatMs === null,
      'member-not-dead',
      (members) => ({ of: 'heartbeat-unread', members }),
    ),
  ];
}

function isSilent(view: PlannerView, member: string): boolean {
  const reach = view.input.observation.members.find((one) => one.member === member)?.reach.kind;
  return reach === 'unreachable' || reach === 'timed-out';
}

function isHeardOf(view: PlannerView, row: NodeRow | null): boolean {
  const at = row?.heartbeatMs ?? null;
  return at !== null && view.input.observation.endedAt - at < SILENT_MS;
}

/** Where somebody serves there are gentler ways: removal through LXD itself, and the live database. */
function guardNobodyServes(view: PlannerView): readonly Reason[] {
  return [
    ...whereTrue(
      inPhase(view, 'serving'),
      () => true,
      'somebody-serves',
      (members) => ({ of: 'remove-instead', members }),
    ),
    ...whereTrue(
      inPhase(view, 'stopped'),
      () => true,
      'nobody-crash-loops',
      (members) => ({ of: 'stopped-beside', members }),
    ),
  ];
}

function guardSchemas(view: PlannerView): readonly Reason[] {
  const schemas = schemasOf(view);
  if (schemas === null) return [];
  const { schema, database, highest } = schemas;
  return [
    ...when(database === null, 'probe-incomplete', { of: 'schema-unread' }),
    ...when(highest > schema, 'schema-newer', { of: 'anything-newer', schema: highest, known: schema }),
    ...when(
      highest <= schema && (database !== schema || view.rows?.rows.some((row) => row.schema !== schema) === true),
      'schema-inconsistent',
      { of: 'schemas-differ', schema },
    ),
  ];
}

/** Their own rows are what a file of LXD's own or an upgrade of all puts right, not this. */
function guardOtherRows(view: PlannerView): readonly Reason[] {
  const extensions = view.binary?.extensions ?? null;
  return whereTrue(
    extensions === null ? [] : view.reached,
    ({ row }) => row !== null && row.apiExtensions !== extensions,
    'several-odd-rows',
    (members) => ({ of: 'other-rows-odd', members }),
  );
}

/** Each of them has to say that another row holds it back, and in the direction in which the dead row differs. */
function guardCause(view: PlannerView): readonly Reason[] {
  const up = raises(view);
  return whereTrue(
    inPhase(view, 'crash-looping', 'waiting'),
    (member) => !isHeldBack(member, up),
    'crash-loop-other-cause',
    (members) => ({ of: 'not-held-back', members }),
  );
}

function isHeldBack({ phase, facts, hasFix }: ReachedMember, up: boolean): boolean {
  if (phase === 'crash-looping') return !up && isSkewFailure(newestFatal(facts));
  return waitsFor(facts) === 'versions' && (up || hasFix === true);
}

function guardOdd(view: PlannerView): readonly Reason[] {
  const dead = findDead(view);
  if (dead === null || view.stale.length > 0) return [];
  const { member, row } = dead;
  return [
    notNow(row.state === 'created' ? { of: 'row-fits', member } : { of: 'row-not-compared', member, state: row.state }),
  ];
}
