/** Text of the card that shows all clusters. */
import { toDisplayName } from '../../domain/common/person.ts';
import { clockTime, formatElapsed } from '../../text/time.ts';
import { listAll, plural, listTruncated, lowercaseFirst, inflect } from '../../text/grammar.ts';
import { formatRunName } from '../actions.ts';
import type { Packaging } from '../../domain/observation/packaging.ts';
import type { Incident } from '../../domain/incident/incident.ts';
import type { Health } from '../../domain/diagnosis/health.ts';
import type { ActiveRun } from '../../domain/plan/actions.ts';
import type { UncheckedSource } from '../../domain/diagnosis/types.ts';

export const OVERVIEW_CARD = {
  title: (total: number, needing: readonly string[], pending: number) => {
    const count = needing.length;
    const subject = count > 3 ? `${count} of ${total} clusters` : listAll(needing);
    if (count > 0) return `${subject} ${inflect(count, 'needs', 'need')} attention`;
    if (pending > 0) return `Status of ${total} clusters`;
    return `${total === 2 ? 'Both' : `All ${total}`} clusters are healthy`;
  },
  health: (health: Health) => ({ critical: '🔴', unknown: '❓', warning: '🟠', ok: '🟢' })[health],
  state: (health: Health) => (health === 'ok' ? 'healthy' : health),
  degraded: () => 'degraded',
  instancesDown: (count: number) => `${plural(count, 'instance')} down`,
  instancesSilent: (count: number) => `${plural(count, 'instance')} may be down`,
  online: (online: number, total: number) => `${online}/${total} online`,
  versions: (versions: readonly string[], pkg: Packaging) => `${pkg.product} ${versions.join(' and ')}`,
  incident: ({ id, state, lead }: Incident) =>
    `incident ${id} is ${state}${lead === null ? ' and unassigned' : `, led by ${toDisplayName(lead)}`}`,
  run: (run: ActiveRun) => {
    const name = lowercaseFirst(formatRunName(run));
    if (run.waitsFor?.kind === 'start') return `${name} starts ${clockTime(run.waitsFor.at)}`;
    if (run.waitsFor !== undefined) return `${name} awaits approval`;
    return `${name} is ${run.isPaused ? 'paused' : 'running'}`;
  },
  update: (release: string | null) => `${release ?? 'an update'} is available`,
  held: (members: readonly string[]) => `a run left snap refreshes held on ${listTruncated(members)}`,
  reboot: (members: readonly string[], dueForMs: number | undefined) =>
    `reboot due on ${listTruncated(members)}${dueForMs === undefined ? '' : ` for ${formatElapsed(dueForMs)}`}`,
  accepted: (count: number) => plural(count, 'accepted warning'),
  unchecked: (source: UncheckedSource['source']) =>
    `${{ ceph: 'Ceph', ovn: 'OVN', instances: 'instances', pools: 'some storage' }[source]} not checked`,
  alerts: (state: 'off' | 'muted') => (state === 'off' ? 'not monitored' : 'alerts are muted'),
  failed: () => 'Lockstep could not check it',
  folded: (count: number, health: Health, hasRows: boolean) =>
    `${plural(count, hasRows ? 'more cluster' : 'cluster')}: ${health === 'ok' ? 'healthy' : health}`,
  pending: (names: readonly string[]) => `Still checking ${listTruncated(names)}…`,
  noneReachable: () => "No cluster is reachable, so check Lockstep's own network and jump host first.",
  footer: (at: string) => `Checked ${at}. For details: `,
} as const;
