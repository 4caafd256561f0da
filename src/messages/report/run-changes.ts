/** What a run has changed: the versions or packages before and after, and what each host has left to do. */
import { groupBy } from '../../domain/common/group-by.ts';
import { type MemberName, memberNames } from '../../domain/common/ids.ts';
import { getPackaging } from '../../domain/observation/packaging.ts';
import type { HostUpdates, StagedPackage } from '../../domain/plan/operations/host-updates.ts';
import type { StepKind } from '../../domain/plan/step-kinds.ts';
import { listComparedHosts } from '../../domain/run/host-comparisons.ts';
import { type HostResult, type Installation, readHostResult } from '../../domain/run/host-results.ts';
import { readAchievedProcedure } from '../../domain/run/instance-outcome.ts';
import { findReversion } from '../../domain/run/reverted-updates.ts';
import type { Run } from '../../domain/run/run.ts';
import { listAffectedMembers, listRunSteps, mayHaveTakenEffect, type RunStep } from '../../domain/run/steps.ts';
import { getMessages } from '../../procedures/index.ts';
import { formatNames, listGaps, REBOOT_OUTCOMES } from '../../procedures/update-hosts/messages.ts';
import { groupHosts } from '../../procedures/update-hosts/host-groups.ts';
import { capitalize, listAll, listTruncated, plural, shortVersion } from '../../text/grammar.ts';
import { formatRecordedCountChange, formatRunDecision } from '../cards/run.ts';
import { formatRunAction } from '../cards/values.ts';
import { formatComparisonResult } from '../runs/comparison.ts';
import { formatRebootedFor } from '../runs/updated-hosts.ts';
import { type Block, type LabeledValue, table } from './blocks.ts';
import { formatActor } from './common.ts';

/** The tables have the results of a host update. */
export function listRunResults(run: Run): readonly (string | null)[] {
  const reason = run.reason === null ? '' : `: “${run.reason}”`;
  const decision = formatRunDecision(run, '');
  const request = `${formatActor(run.requesterDescribedAs)} asked to ${formatRunAction(run, 'base')}${reason}.`;
  const procedure = readAchievedProcedure(run);
  const hasResult = run.state === 'succeeded' && listUpdates(run).length === 0;
  return [
    decision === '' ? request : `${request} ${decision}.`,
    formatRecordedCountChange(run),
    hasResult ? (getMessages(procedure).result?.(procedure, run, getPackaging(run.plan)) ?? null) : null,
    ...(run.explanation ?? []).map((event) => (event.code === 'rebooted-for' ? formatRebootedFor(event) : null)),
    formatComparisonResult(listComparedHosts(run)) || null,
  ];
}

export function buildVersionTable(run: Run): readonly Block[] {
  const { upgrade } = run.plan;
  if (upgrade === undefined || run.startedAt === null) return [];
  const formatAfter = ({ record }: RunStep): string => {
    if (record.state === 'done') return shortVersion(upgrade.version);
    return mayHaveTakenEffect(record) ? 'unknown' : 'unchanged';
  };
  const installs = listRunSteps(run).filter(({ call }) => call.kind === 'install-staged' || call.kind === 'refresh');
  const { product } = getPackaging(run.plan);
  const rows = groupHosts(installs, formatAfter).map(({ members, text }) => [
    listAll(members),
    upgrade.from.map(shortVersion).join(' or '),
    text,
  ]);
  return table(['Members', `${product} before`, `${product} after`], rows);
}

interface UpdatedHost extends HostUpdates, HostResult {
  /** The names of the packages that the host has since lost. */
  readonly reverted: readonly string[];
}

function listUpdates(run: Run): readonly UpdatedHost[] {
  const { operation } = run.plan;
  if (operation === undefined || !('updates' in operation.details) || run.startedAt === null) return [];
  return operation.details.updates.map((host) => ({
    ...host,
    ...readHostResult(run.steps, host.member),
    reverted: findReversion(run, host.member)?.packages ?? [],
  }));
}

function wasSent(run: Run, kind: StepKind, member: MemberName): boolean {
  return listAffectedMembers(run, kind).includes(member);
}

export function buildHostTable(run: Run): readonly Block[] {
  const formatInstalled = ({ member, installation, reverted }: UpdatedHost): string => {
    if (installation !== null && reverted.length > 0) {
      const lost = reverted.filter((name) => !installation.present.names.includes(name));
      return `${Math.max(0, installation.installed - lost.length)} (${lost.length} reverted)`;
    }
    if (installation !== null) return String(installation.installed);
    return wasSent(run, 'install-updates', member) ? 'Not confirmed' : 'None';
  };
  const formatReboot = ({ member, reboot }: UpdatedHost): string => {
    if (reboot !== null) return capitalize(REBOOT_OUTCOMES[reboot]);
    return wasSent(run, 'reboot', member) ? 'Not confirmed' : 'Not rebooted';
  };
  const hosts = listUpdates(run).toSorted((a, b) => a.member.localeCompare(b.member, 'en', { numeric: true }));
  const rows = hosts.map((host) => [host.member, formatInstalled(host), formatReboot(host)]);
  return table(['Host', 'Packages installed', 'Reboot'], rows);
}

export function buildPackageTable(run: Run): readonly Block[] {
  const installed = listUpdates(run).flatMap(({ member, packages, installation, reverted }) =>
    installation === null
      ? []
      : packages
          .filter(({ name }) => !reverted.includes(name))
          .flatMap((each) => describePackage(each, installation).map((cells) => ({ member, cells }))),
  );
  const rows = groupBy(installed, ({ cells }) => cells.join(' ')).map((same) => [
    ...(same[0]?.cells ?? []),
    listTruncated(memberNames(same).toSorted()),
  ]);
  return table(
    ['Package', 'Before', 'After', 'Security update', 'Hosts'],
    rows.toSorted(([a = ''], [b = '']) => a.localeCompare(b, 'en')),
  );
}

/** A step's result has room for only some of the names that it has not installed. */
function describePackage(
  { name, from, version, isSecurity }: StagedPackage,
  { present, skipped }: Installation,
): readonly (readonly string[])[] {
  if ([...present.names, ...skipped.names].includes(name)) return [];
  const isCertain = present.count === present.names.length && skipped.count === skipped.names.length;
  return [
    [name, from ?? 'not installed', isCertain ? version : `${version} (not confirmed)`, isSecurity ? 'yes' : 'no'],
  ];
}

export function listHostLeftovers(run: Run): readonly LabeledValue[] {
  const hosts = listUpdates(run);
  const listItems = (what: string, describe: (host: UpdatedHost) => string): readonly LabeledValue[] =>
    groupHosts(hosts, describe)
      .filter(({ text }) => text !== '')
      .map(({ members, text }) => [`${what} on ${listTruncated(members)}`, text]);
  return [
    ...listItems('Pending updates', (host) => formatPending(host, run)),
    ...listGaps(hosts.map(withPlannedGaps), listAll).map((gap): LabeledValue => ['Missing updates', gap]),
    ...listItems('Restarted services', ({ restarted }) => (restarted.length === 0 ? '' : listAll(restarted))),
    ...listItems('Removed kernels', ({ installation }) =>
      installation === null || installation.removed.count === 0 ? '' : formatNames(installation.removed, Infinity),
    ),
    ...listItems('Changed configuration files', ({ installation }) =>
      installation === null || installation.kept.count === 0
        ? ''
        : `Kept. Compare with ${formatNames(installation.kept, Infinity)}`,
    ),
  ];
}

/** A host that was not counted still lacks what the plan left out. */
function withPlannedGaps(host: UpdatedHost): UpdatedHost {
  if (host.pending !== null) return host;
  const updates = host.leftOut.flatMap(({ obstacle, ...rest }) =>
    obstacle === undefined ? [] : { ...rest, obstacle },
  );
  return { ...host, remaining: { updates, failedSources: host.failedSources ?? [] } };
}

function formatPending({ member, pending, installation, packages }: UpdatedHost, run: Run): string {
  if (pending !== null)
    return pending.count === 0 ? '' : `${formatNames(pending, Infinity)} (${pending.security} security)`;
  const progress = wasSent(run, 'install-updates', member) ? 'may be partly installed' : 'not installed';
  if (installation === null && packages.length > 0)
    return `${plural(packages.length, 'approved package')}: ${progress}`;
  return run.state === 'succeeded' ? 'Unknown, because the package lists could not be fetched' : '';
}
