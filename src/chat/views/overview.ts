/** The card that shows several clusters, one row each and the worst first. */
import { heading, message, mono, note, strong, text } from '../build.ts';
import { STATUS_CARD } from '../../messages/cards/status.ts';
import { OVERVIEW_CARD } from '../../messages/cards/overview.ts';
import { listTruncated } from '../../text/grammar.ts';
import { listStaleEntries, type Health } from '../../domain/diagnosis/health.ts';
import { getPackaging } from '../../domain/observation/packaging.ts';
import { isOutOfService } from '../../domain/cluster/liveness.ts';
import { parseReleaseVersion } from '../../domain/observation/release.ts';
import { listAccepted, listUnaccepted } from '../../domain/problems/acceptance.ts';
import { isServing, listMemberStates } from '../../domain/diagnosis/member-states.ts';
import { listCauseFindings } from '../../domain/problems/symptoms.ts';
import { findHeadline } from '../../messages/cards/headline.ts';
import { formatFindingName } from '../../advice/finding-advice.ts';
import { getUrgency } from '../../domain/finding/checks.ts';
import type { Tone, Block, Message, Action } from '../message.ts';
import type { Incident } from '../../domain/incident/incident.ts';
import type { Finding } from '../../domain/finding/finding.ts';
import type { Triage } from '../../domain/remediation/triage.ts';
import type { ActiveRun } from '../../domain/plan/actions.ts';
import type { InstanceImpact } from '../../domain/cluster/impact.ts';
import { clockTime } from '../../text/time.ts';
import type { HostUpdates } from '../../domain/diagnosis/host-updates.ts';
import { listUpdatesRemarks } from '../../messages/cards/host-updates.ts';

export interface ClusterSummary {
  readonly diagnosis: Triage;
  readonly health: Health;
  readonly impact: InstanceImpact;
  readonly incident: Incident | null;
  readonly run: ActiveRun | null;
  readonly updates: readonly Finding[];
  readonly hosts: readonly HostUpdates[];
  readonly alerts: 'on' | 'off' | 'muted';
}

export interface OverviewRow {
  readonly cluster: string;
  readonly health: Health;
  /** A warning about a member that is down, which ranks above the other warnings. */
  readonly isDegraded: boolean;
  /** The share of the members that are not online, from 0 to 1. */
  readonly offlineShare: number;
  /** `now`: it is not healthy, or something waits for a person. `later`: there is planned work to do. */
  readonly attention: (typeof ATTENTION)[number];
  readonly facts: readonly string[];
  readonly remarks: readonly string[];
}

const ATTENTION = ['now', 'later', 'none'] as const;
const WORST_FIRST: readonly Health[] = ['critical', 'unknown', 'warning', 'ok'];
const TONES: Readonly<Record<Health, Tone>> = { critical: 'danger', unknown: 'danger', warning: 'warning', ok: 'good' };

/** With more clusters, those that need nothing fold into a count. */
const MAX_UNFOLDED = 10;
/** This many rows fit into a message on both platforms. */
const MAX_ROWS = 15;

export function toOverviewRow(
  cluster: string,
  { diagnosis, health, impact, incident, run, updates, hosts, alerts }: ClusterSummary,
): OverviewRow {
  const hostUpdates = listUpdatesRemarks(hosts);
  const work = [...updates, ...diagnosis.findings].flatMap(({ kind, says, members }) => {
    if (kind === 'newer-in-channel') return says.wasRolledBack === true ? [] : OVERVIEW_CARD.update(says.release);
    if (kind === 'work-undone' && says.of === 'hold') return OVERVIEW_CARD.held(members);
    return kind === 'reboot-due' ? OVERVIEW_CARD.reboot(members, says.dueForMs) : [];
  });
  const isWaiting = incident !== null || run?.isPaused === true || run?.waitsFor?.kind === 'approval';
  const planned = work.length + hostUpdates.pending.length > 0 || run !== null ? 'later' : 'none';
  const remarks = [
    ...(health === 'ok' ? [] : listProblems(diagnosis)),
    health === 'ok' || impact.down.count === 0 ? null : OVERVIEW_CARD.instancesDown(impact.down.count),
    health === 'ok' || impact.unknown.count === 0 ? null : OVERVIEW_CARD.instancesSilent(impact.unknown.count),
    incident && OVERVIEW_CARD.incident(incident),
    run && OVERVIEW_CARD.run(run),
    ...work,
    ...hostUpdates.pending,
    ...hostUpdates.unknown,
    ...(diagnosis.unchecked ?? []).map(({ source }) => OVERVIEW_CARD.unchecked(source)),
    alerts === 'on' ? null : OVERVIEW_CARD.alerts(alerts),
  ];
  return {
    cluster,
    health,
    isDegraded: health === 'warning' && listUnaccepted(diagnosis).some(({ isAlert }) => isAlert),
    offlineShare: 1 - listOnline(diagnosis).length / Math.max(1, listCurrent(diagnosis).length),
    attention: health !== 'ok' || isWaiting ? 'now' : planned,
    facts: listFacts(diagnosis),
    remarks: remarks.filter((remark) => remark !== null),
  };
}

export function toFailedRow(cluster: string): OverviewRow {
  return {
    cluster,
    health: 'unknown',
    isDegraded: false,
    offlineShare: 0,
    attention: 'now',
    facts: [],
    remarks: [OVERVIEW_CARD.failed()],
  };
}

function listProblems(diagnosis: Triage): readonly string[] {
  const headline = findHeadline(diagnosis)?.text;
  if (headline === undefined) return [];
  const names = listCauseFindings(diagnosis)
    .filter((finding) => getUrgency(finding) !== 'info')
    .map((finding) => formatFindingName(finding, getPackaging(diagnosis)));
  const others = names.filter((name) => name !== headline);
  return [headline, ...(others.length > 1 ? [STATUS_CARD.moreFindings(others.length)] : others)];
}

function listCurrent(diagnosis: Triage): Triage['members'] {
  return diagnosis.members.filter(({ member }) => !listStaleEntries(diagnosis).includes(member));
}

function listOnline(diagnosis: Triage): Triage['members'] {
  const serving = listMemberStates(diagnosis).filter(isServing);
  return listCurrent(diagnosis).filter(
    (one) => !isOutOfService(one) && serving.some(({ member }) => member === one.member),
  );
}

function listFacts(diagnosis: Triage): readonly string[] {
  const members = listCurrent(diagnosis);
  if (!members.some(({ reachable }) => reachable)) return [];
  const versions = [...new Set(members.flatMap(({ version }) => parseReleaseVersion(version ?? '') ?? []))];
  const { length: accepted } = listAccepted(diagnosis.accepted ?? []);
  return [
    OVERVIEW_CARD.online(listOnline(diagnosis).length, members.length),
    ...(versions.length === 0 ? [] : [OVERVIEW_CARD.versions(versions, getPackaging(diagnosis))]),
    ...(accepted === 0 ? [] : [OVERVIEW_CARD.accepted(accepted)]),
  ];
}

export function sortWorstFirst(rows: readonly OverviewRow[]): readonly OverviewRow[] {
  return rows.toSorted(
    (a, b) =>
      WORST_FIRST.indexOf(a.health) - WORST_FIRST.indexOf(b.health) ||
      Number(b.isDegraded) - Number(a.isDegraded) ||
      b.offlineShare - a.offlineShare ||
      ATTENTION.indexOf(a.attention) - ATTENTION.indexOf(b.attention),
  );
}

/** `rows` are sorted, and `pending` are the clusters that are still being probed. */
export function overviewMessage(
  rows: readonly OverviewRow[],
  pending: readonly string[],
  at: number,
  actions: readonly Action[],
): Message {
  const total = rows.length + pending.length;
  const needing = rows.flatMap(({ cluster, attention }) => (attention === 'now' ? cluster : []));
  const shown = rows.filter(({ attention }) => total <= MAX_UNFOLDED || attention !== 'none').slice(0, MAX_ROWS);
  const title = OVERVIEW_CARD.title(total, needing, pending.length);
  const isCutOff = pending.length === 0 && rows.every(({ facts }) => facts.length === 0);
  const blocks = [
    heading(title),
    ...(isCutOff ? [text(OVERVIEW_CARD.noneReachable())] : []),
    ...shown.flatMap(rowBlocks),
    ...WORST_FIRST.flatMap((health) =>
      foldedBlocks(
        rows.slice(shown.length).filter((row) => row.health === health),
        shown.length > 0,
      ),
    ),
    pending.length > 0
      ? text(OVERVIEW_CARD.pending(pending))
      : note(OVERVIEW_CARD.footer(clockTime(at, at)), mono(`/lxd status ${rows[0]?.cluster ?? ''}`)),
  ];
  return message(title, getTone(rows[0], pending), blocks, actions);
}

function getTone(worst: OverviewRow | undefined, pending: readonly string[]): Tone {
  if (worst?.isDegraded === true) return 'danger';
  if (worst?.attention === 'now') return worst.health === 'ok' ? 'warning' : TONES[worst.health];
  return pending.length > 0 ? 'neutral' : 'good';
}

function rowBlocks({ cluster, health, isDegraded, attention, facts, remarks }: OverviewRow): readonly Block[] {
  const head = text(
    `${OVERVIEW_CARD.health(isDegraded ? 'critical' : health)} `,
    strong(cluster),
    ` ${[isDegraded ? OVERVIEW_CARD.degraded() : OVERVIEW_CARD.state(health), ...facts].join(' · ')}`,
  );
  return remarks.length === 0 ? [head] : [head, (attention === 'now' ? text : note)(remarks.join(' · '))];
}

function foldedBlocks(rows: readonly OverviewRow[], hasRows: boolean): readonly Block[] {
  const health = rows[0]?.health;
  if (health === undefined) return [];
  const names = health === 'ok' ? '' : ` (${listTruncated(rows.map(({ cluster }) => cluster))})`;
  return [text(`${OVERVIEW_CARD.health(health)} ${OVERVIEW_CARD.folded(rows.length, health, hasRows)}${names}`)];
}
