/**
 * What could not be read, where the rest can't be judged without it (`probe-incomplete`, `unknown-version`). Parts that fail by the
 * nature of the situation, such as the API of a daemon that waits, are no gap: only missing essentials count.
 */
import { type Evidence, type Finding, findingOf, type Severity } from '../finding/finding.ts';
import type { Part } from '../message-params/incomplete.ts';
import type { Told } from '../message-params/index.ts';
import { commandTo } from '../finding/remediation.ts';
import { databaseIsSilent } from './contradictions.ts';
import { fatalEvidence } from './daemon.ts';
import { lacksQuorum } from './quorum.ts';
import { disagreeingReads } from './rows.ts';
import type { MemberView, ReachedView, Situation } from './situation.ts';
import { anyServes, clusterWorks, isServing } from './skew.ts';
import { apiEvidence, binaryEvidence, namesOf, rowEvidence, snapEvidence, sshEvidence } from './text.ts';
import { standsAlone } from './membership.ts';

export function incompleteRules(situation: Situation): readonly Finding[] {
  return [
    ...garbled(situation),
    ...busy(situation),
    ...gaps(situation),
    ...noTable(situation),
    ...disagreement(situation),
    ...unknownVersion(situation),
  ];
}

function garbled(situation: Situation): readonly Finding[] {
  const named = situation.members.filter(
    ({ observation }) =>
      observation.reach.kind === 'garbled' || (observation.reach.kind === 'answered' && observation.facts === null),
  );
  const severity = clusterWorks(situation) ? 'warning' : 'critical';
  return incomplete(situation, named, { of: 'garbled' }, { severity, evidence: named.map(sshEvidence) });
}

function busy(situation: Situation): readonly Finding[] {
  const named = situation.members.filter(({ observation }) => observation.reach.kind === 'busy');
  return incomplete(situation, named, { of: 'busy' }, { evidence: named.map(sshEvidence) });
}

/** Essential facts, and whether they are there. */
const ESSENTIALS: readonly (readonly [Part, (view: ReachedView) => boolean])[] = [
  ['snap', (view) => view.facts.snap !== null],
  ['service', (view) => view.facts.unit !== null],
  ['database', (view) => view.facts.leftovers !== null],
];

function gaps(situation: Situation): readonly Finding[] {
  const lacking = situation.reached
    .filter((view) => view.facts.install === 'snap')
    .map((view) => ({ ...view, lacks: ESSENTIALS.filter(([, has]) => !has(view)).map(([what]) => what) }))
    .filter((view) => view.lacks.length > 0);
  const parts = [...new Set(lacking.flatMap((view) => view.lacks))];
  return incomplete(situation, lacking, { of: 'parts', parts }, { evidence: lacking.flatMap(failedEvidence) });
}

function failedEvidence(view: ReachedView): readonly Evidence[] {
  return view.facts.failedParts.map((part) => snapEvidence(view, { shows: 'part', ...part }));
}

/** No table at all, or only a dump although somebody serves. */
function noTable(situation: Situation): readonly Finding[] {
  const clustered = situation.reached.filter((view) => view.facts.install === 'snap' && !standsAlone(view));
  if (situation.rows?.source === 'live') return [];
  const serving = clustered.filter(isServing);
  if (lacksQuorum(situation) || databaseIsSilent(situation)) return [];
  if (situation.rows !== null && serving.length === 0) return [];
  const named = serving.length > 0 ? serving : clustered;
  return incomplete(
    situation,
    named,
    { of: 'table', hasCopy: situation.rows !== null },
    {
      severity: anyServes(situation) ? 'warning' : 'critical',
      evidence: named.flatMap((view) => [...failedEvidence(view), ...fatalEvidence(view)]),
    },
  );
}

/** Members read the table within the same seconds; different content means that it was changing, or that there are two of them. */
function disagreement(situation: Situation): readonly Finding[] {
  const others = disagreeingReads(situation.observation, situation.rows);
  const named = situation.members.filter(
    (view) => view.member === situation.rows?.member || others.some((one) => one.member === view.member),
  );
  const evidence = [
    ...rowEvidence(situation),
    ...others.flatMap((other) =>
      rowEvidence({ ...situation, rows: other }, other.rows).map((one) => ({ ...one, member: other.member })),
    ),
  ];
  return incomplete(situation, others.length === 0 ? [] : named, { of: 'tables-differ' }, { evidence });
}

function unknownVersion(situation: Situation): readonly Finding[] {
  const named = situation.reached.filter((view) => view.facts.install === 'snap' && view.installed === null);
  if (named.length === 0) return [];
  return [
    findingOf(
      { kind: 'unknown-version', members: namesOf(named), says: {} },
      {
        severity: 'warning',
        evidence: named.flatMap((view) => [binaryEvidence(view), ...otherFacts(view)]),
        command: commandTo('status', situation.cluster),
      },
    ),
  ];
}

function otherFacts(view: ReachedView): readonly Evidence[] {
  const { api } = view.facts;
  return api === null
    ? []
    : [apiEvidence(view, { shows: 'running-version', extensions: api.extensions.length, version: api.version })];
}

function incomplete(
  situation: Situation,
  named: readonly MemberView[],
  says: Told<'probe-incomplete'>['says'],
  { severity = 'warning', evidence }: { readonly severity?: Severity; readonly evidence: readonly Evidence[] },
): readonly Finding[] {
  if (named.length === 0) return [];
  return [
    findingOf(
      { kind: 'probe-incomplete', members: namesOf(named), says },
      { severity, evidence, command: commandTo('status', situation.cluster) },
    ),
  ];
}
