/** Builds a cluster's first record of problems from the findings, alerts and impact that 0.4.0 or earlier has stored. */
import * as z from 'zod';
import { isHealthyKind } from '../../domain/finding/finding.ts';
import { STORED_MEMBER, lenientRecord, lenientArray } from '../context/stored-schemas.ts';
import { parseJson } from '../../domain/common/json.ts';
import { listFiringAlerts } from '../../domain/watch/watch-state.ts';
import { parseLegacyFindingKey } from '../../domain/run/legacy-timeline-text.ts';
import { FINDING_KINDS, getProblemTraits } from '../../domain/finding/finding-kinds.ts';
import { IMPACT_GROUPS } from '../../domain/cluster/impact.ts';
import { toProblemKey, type AffectedInstance } from '../../domain/observation/known-problems.ts';
import { META_KEYS } from '../../ports/meta-keys.ts';
import { EMPTY_RECORD, type OpenProblem, type ProblemRecord } from '../../domain/problems/record.ts';
import type { Store } from '../../ports/store.ts';
import type { ClusterName } from '../../domain/common/ids.ts';
import { findWatchState } from './stored-notices.ts';
import type { MemberStateSnapshot } from './member-states.ts';

const FINDINGS = lenientArray(
  z.object({
    kind: z.enum(FINDING_KINDS).nullable().catch(null),
    members: lenientArray(STORED_MEMBER),
    title: z.string(),
    isProblem: z.boolean().optional(),
    lastSeenAt: z.number().optional(),
  }),
);
/** The oldest format: the titles by key. */
const TITLES = lenientRecord(z.string());

const NAMES = z.object({ names: z.array(z.string()) });
const IMPACT = z.object({ impact: z.object({ down: NAMES, unknown: NAMES, duplicated: NAMES, unmanaged: NAMES }) });

type LegacyFinding = z.infer<typeof FINDINGS>[number];

export async function loadLegacyRecord(
  store: Pick<Store, 'getMeta'>,
  cluster: ClusterName,
  members: MemberStateSnapshot | null,
): Promise<ProblemRecord> {
  const at = members?.at ?? 0;
  const findings = parseFindings(await store.getMeta(META_KEYS.findings(cluster)), members);
  const problems = new Map(
    findings
      .flatMap((finding) => toProblems(finding, at))
      .toReversed()
      .map((one) => [toProblemKey(one), one]),
  );
  const alerts = listFiringAlerts(await findWatchState(store, cluster));
  for (const { kind, member, subject, since, clearedAt } of alerts) {
    const id = { kind, member, subject };
    const shown = findings.find(
      (one) => one.kind === kind || (kind === 'outage' && one.members.some((name) => name === member)),
    );
    if (clearedAt !== null || shown === undefined) continue;
    const problem = problems.get(toProblemKey(id)) ?? { ...id, title: shown.title, lastSeenAt: null, unseen: [] };
    problems.set(toProblemKey(id), { ...problem, severity: 'critical', isAlert: true, alertedAt: since, since });
  }
  return {
    ...EMPTY_RECORD,
    problems: [...problems.values()].toReversed(),
    instances: parseInstances(await store.getMeta(META_KEYS.memberStates(cluster)), at),
    allClear: findings.find(({ kind }) => isHealthyKind(kind))?.title ?? null,
    legacyUntil: members?.at ?? null,
  };
}

function parseFindings(text: string | null, members: MemberStateSnapshot | null): readonly LegacyFinding[] {
  const value = parseJson(text);
  const names = lenientArray(STORED_MEMBER).parse(Object.keys(members?.states ?? {}));
  const titles = Object.entries(TITLES.safeParse(value).data ?? {});
  return (
    FINDINGS.safeParse(value).data ?? titles.map(([key, title]) => ({ ...parseLegacyFindingKey(key, names), title }))
  );
}

function toProblems(
  { kind, members, title, isProblem, lastSeenAt }: LegacyFinding,
  at: number,
): readonly OpenProblem[] {
  if (kind === null || isHealthyKind(kind)) return [];
  const severity = isProblem === true ? 'warning' : 'info';
  const problem = {
    kind,
    subject: null,
    severity,
    isAlert: false,
    alertedAt: null,
    title,
    since: at,
    lastSeenAt: lastSeenAt ?? null,
    unseen: [],
    isLegacy: true,
  } as const;
  if (members.length === 0 || getProblemTraits(kind).isClusterWide)
    return [{ ...problem, member: null, shownBy: members }];
  return members.map((member) => ({ ...problem, member }));
}

/** Only the first names were stored, and without their members. The next probe that reads the database adds the rest. */
function parseInstances(text: string | null, since: number): readonly AffectedInstance[] {
  const impact = IMPACT.safeParse(parseJson(text)).data?.impact;
  return IMPACT_GROUPS.flatMap((condition) =>
    (impact?.[condition].names ?? []).map((label) => ({ name: label.replace('/', '_'), member: '', condition, since })),
  );
}
