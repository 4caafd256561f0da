/** Text of the operation `update-hosts`. */
import { memberNames } from '../../domain/common/ids.ts';
import { getPackaging } from '../../domain/observation/packaging.ts';
import { type HostUpdates, needsRebootFor, type UpdateHostsTypes } from '../../domain/plan/operations/host-updates.ts';
import {
  findRebootLeft,
  type HostResult,
  listUnusedKernels,
  type NameList,
  readHostResult,
} from '../../domain/run/host-results.ts';
import type { Run } from '../../domain/run/run.ts';
import { listHostsLeft } from '../../domain/run/window-end.ts';
import { inflect, joinSentences, listAll, listTruncated, plural } from '../../text/grammar.ts';
import type { RefusalMessages } from '../../text/refusal-messages.ts';
import type { ProcedureMessages } from '../procedure.ts';
import { describeReboots, formatEvacuatedHosts, formatRebootForecast } from '../shared/host-messages.ts';
import { formatHostStageTitle } from '../shared/messages.ts';
import { formatHosts, groupHosts } from './host-groups.ts';
import { listMissingFixes, listSourceWarnings, type MissingPackage } from './missing-messages.ts';
import { listNotable, sortByNotability } from './notable-messages.ts';
import {
  formatCounts,
  formatPackageFile,
  isUnrequested,
  listLeftOutReasons,
  listLeftOutWarnings,
  listPackageParagraphs,
} from './package-messages.ts';

type UpdateDetails = UpdateHostsTypes['details'];

export const UPDATE_HOSTS_MESSAGES: ProcedureMessages<'update-hosts'> = {
  summary: 'install the pending updates on one host at a time, and reboot it if that is due',
  refusalTitle: (cluster) => `Cannot update the hosts of ${cluster}`,
  noun: () => 'host update',
  action: ({ details }) => ({ verb: 'update', object: formatScope(details) }),
  success: ({ details }) => `${formatScope(details)} updated, ${formatRebootCount(details)}`,
  describe(plan, { details, options }) {
    const { updates } = details;
    const reboots = describeReboots(plan, details, options);
    return {
      ...reboots,
      action: formatAction(details),
      rollback: 'Only by hand. The first failure pauses the run.',
      warnings: [
        ...listLeftOutWarnings(updates, getPackaging(plan).product, { hasDetails: true }),
        ...reboots.warnings,
      ],
      details: [...listPackageParagraphs(updates), ...listLeftOutReasons(updates), HOW_INSTALLED, ...reboots.details],
    };
  },
  attachment: ({ cluster }, { details }) => ({
    name: `${cluster}-updates.txt`,
    text: formatPackageFile(details.updates),
  }),
  verified: ({ details }) => `Updated ${formatScope(details)}, ${formatRebootCount(details)}. All members are online.`,
  result: ({ details }, run) => formatResult(details, run),
  argumentNote: (_, { call }) =>
    'sha256' in call
      ? 'The hash covers the name, the version and the file hash of each package for this member.'
      : null,
  stageTitle: (_, stage, pkg) => formatHostStageTitle(stage, pkg),
};

const HOW_INSTALLED =
  'apt installs only these versions, and downgrades nothing. It removes only the old kernels that the plan names, and keeps changed configuration files. Unless the host reboots, Lockstep then restarts the outdated services that no instance notices, such as sshd, cron, logging and time, and tests a new SSH connection.';

export const UPDATE_HOSTS_REFUSALS: RefusalMessages<'no-updates' | 'unknown-packages'> = {
  'unknown-packages': ({ members, names }) =>
    joinSentences(
      `No binary or source package named ${listAll(names)} is installed on ${listTruncated(members)}.`,
      names.includes('kernel') ? "The kernel's name is linux." : null,
    ),
  'no-updates': ({ updates: all, options }, pkg) => {
    const updates = all.map((host) => ({
      ...host,
      leftOut: host.leftOut.filter(({ reason }) => reason !== 'not-named'),
    }));
    const isComplete =
      listSourceWarnings(updates).length === 0 && updates.every(({ leftOut }) => leftOut.every(isUnrequested));
    const scope = options.only === undefined ? '' : `of ${listAll(options.only.split(','))} `;
    const reboots = options.only === undefined && !options['no-reboot'] ? ', and no reboot is known to be due' : '';
    const what = `${options.security ? 'security ' : ''}updates ${scope}${isComplete ? 'to install' : 'that update-hosts can install'}`;
    return joinSentences(
      `There are no ${what} on ${listTruncated(memberNames(updates))}${reboots}.`,
      ...listLeftOutWarnings(updates, pkg.product, { hasDetails: false }),
    );
  },
};

function formatScope({ updates }: UpdateDetails): string {
  const [first, other] = updates;
  return first !== undefined && other === undefined ? `host ${first.member}` : plural(updates.length, 'host');
}

function formatRebootCount({ hosts, updates }: UpdateDetails): string {
  if (updates.length === 1) return hosts.length === 0 ? 'not rebooted' : 'rebooted';
  return `${hosts.length === 0 ? 'none' : hosts.length} rebooted`;
}

function formatAction(details: UpdateDetails): string {
  const order = details.hosts.length === 1 ? '' : ', one host at a time';
  return joinSentences(
    `Install ${formatCounts(details.updates)}${order}.`,
    formatPackageNames(details.updates),
    formatRemovals(details.updates),
    formatRestarts(details),
    formatRebootForecast(details),
    formatPostponedReboots(details),
    formatEvacuatedHosts(details),
  );
}

function formatPackageNames(updates: readonly HostUpdates[]): string | null {
  const notable = listNotable(updates);
  if (notable.length > 0) return `Notable: ${listTruncated(notable)}.`;
  const names = [...new Set(updates.flatMap(({ packages }) => packages.map(({ name }) => name)))];
  return names.length === 0 ? null : `${inflect(names.length, 'Package', 'Packages')}: ${listTruncated(names)}.`;
}

function formatRemovals(updates: readonly HostUpdates[]): string | null {
  const names = sortByNotability([...new Set(updates.flatMap(({ removals = [] }) => removals))]);
  return names.length === 0 ? null : `Old kernels are removed first: ${listTruncated(names)}.`;
}

function formatRestarts({ updates, hosts }: UpdateDetails): string | null {
  const rebooting = memberNames(hosts.filter(({ expected }) => expected === 'reboot'));
  const restarting = updates.filter(({ member, restarts }) => restarts !== undefined && !rebooting.includes(member));
  if (restarting.length === 0) return null;
  const services = [...new Set(restarting.flatMap(({ restarts = [] }) => restarts))].toSorted();
  return `Restart ${listAll(services)} on ${formatHosts(memberNames(restarting).toSorted(), updates)}.`;
}

function formatPostponedReboots({ updates, hosts }: UpdateDetails): string | null {
  const stayingUp = memberNames(hosts.filter(({ staysUp }) => staysUp));
  const due = updates.filter(({ member, packages }) => stayingUp.includes(member) && packages.some(needsRebootFor));
  if (due.length === 0) return null;
  return `Expect a reboot to be due on ${formatHosts(memberNames(due).toSorted(), updates)} afterward.`;
}

/** Beyond this many different texts for one fact, the hosts share a summary. Details and the JSON have each host's. */
const MAX_VARIANTS = 3;

interface HostOutcome extends HostResult {
  readonly approved: number;
  readonly hasSecuritySource: boolean;
}

/** Each fact stands once, with the hosts for which it holds. */
function formatResult({ updates }: UpdateDetails, run: Run): string {
  const hosts = updates.map(({ member, packages, leftOut, hasSecuritySource }) => ({
    ...readHostResult(run.steps, member),
    leftOut,
    approved: packages.length,
    hasSecuritySource,
  }));
  const gaps = listGaps(hosts);
  const uncounted = memberNames(
    hosts.filter(({ member, pending }) => pending === null && !listHostsLeft(run).includes(member)),
  ).toSorted();
  const lines = [
    ...listOutcomes(hosts),
    ...listNamed(
      hosts,
      ({ restarted }) => ({ count: restarted.length, names: restarted }),
      (on, names) => `Restarted on ${on}: ${names}.`,
      Infinity,
    ),
    ...listNamed(
      hosts,
      ({ installation }) => installation?.removed,
      (on, names) => `Old kernels removed from ${on}: ${names}.`,
    ),
    ...listNamed(
      hosts,
      ({ installation }) => installation?.present,
      (on, names) => `Already up to date on ${on}: ${names}.`,
    ),
    ...listNamed(
      hosts,
      ({ installation }) => installation?.skipped,
      (on, names) => `Held, pinned or kept back on ${on} since the plan, and not installed: ${names}.`,
    ),
    ...listNamed(
      hosts,
      ({ installation }) => installation?.kept,
      (on, names) => `Changed configuration kept on ${on}. Compare it with ${names}.`,
      MAX_PATHS,
    ),
    ...gaps,
    ...listNamed(hosts, listOtherPending, (on, names) => `Still pending on ${on}: ${names}.`),
  ];
  if (uncounted.length > 0)
    return [
      ...lines,
      `What is still pending on ${listTruncated(uncounted)} is unknown, because the package lists could not be fetched.`,
    ].join('\n');
  const isComplete =
    hosts.every(({ pending, reboot }) => pending?.count === 0 && reboot !== 'not-planned') &&
    findRebootLeft(run) === undefined &&
    gaps.length === 0 &&
    listHostsLeft(run).length === 0 &&
    listUnusedKernels(run).length === 0;
  return [...lines, ...(isComplete ? ['Nothing is pending.'] : [])].join('\n');
}

/** The security updates have lines of their own, except in a run of 0.8.0, which only counted them. */
function listOtherPending({ pending, remaining }: HostResult): (NameList & { readonly security?: number }) | undefined {
  if (remaining.updates.length === 0) return pending ?? undefined;
  const names = remaining.updates.filter(({ isSecurity }) => !isSecurity).map(({ name }) => name);
  return { count: names.length, names };
}

/** Names the security updates that the hosts still lack, and the sources that may hide others. */
export function listGaps(
  hosts: readonly (HostResult & Pick<HostUpdates, 'hasSecuritySource' | 'leftOut'>)[],
  formatList = listTruncated,
): readonly string[] {
  const remaining = hosts.map((host) => ({ ...host, ...host.remaining, missing: listRemaining(host) }));
  return [...listMissingFixes(remaining, formatList), ...listSourceWarnings(remaining)];
}

/** The member does not know which updates the request has left out. */
function listRemaining({ remaining, leftOut }: HostResult & Pick<HostUpdates, 'leftOut'>): readonly MissingPackage[] {
  const chosen = leftOut.filter(({ reason }) => ['not-named', 'excepted', 'needs-excepted'].includes(reason));
  return remaining.updates.map((update) => ({ ...chosen.find(({ name }) => name === update.name), ...update }));
}

export const REBOOT_OUTCOMES: Readonly<Record<NonNullable<HostResult['reboot']>, string>> = {
  done: 'rebooted',
  excluded: 'not rebooted',
  'not-due': 'no reboot was due',
  'not-decidable': 'not rebooted, because Lockstep cannot tell whether the running kernel is current',
  'not-planned': 'not rebooted, because the plan announced no reboot',
  'window-closed': 'not rebooted, because the maintenance window had closed',
};

function listOutcomes(hosts: readonly HostOutcome[]): readonly string[] {
  const format = (host: HostOutcome, installed: string): string =>
    host.reboot === null ? installed : `${installed}, ${REBOOT_OUTCOMES[host.reboot]}`;
  const exact = groupHosts(hosts, (host) => format(host, formatInstalled(host)));
  const counts = hosts.flatMap(({ installation }) => installation?.installed ?? []);
  const range = `${Math.min(...counts)} to ${Math.max(...counts)} packages installed`;
  const summed = groupHosts(hosts, (host) => format(host, host.installation === null ? formatInstalled(host) : range));
  return (exact.length > MAX_VARIANTS ? summed : exact).map(
    ({ members, text }) => `${listTruncated(members)}: ${text}.`,
  );
}

function formatInstalled({ installation, approved }: HostOutcome): string {
  if (installation !== null) return `${plural(installation.installed, 'package')} installed`;
  return approved === 0 ? 'nothing to install' : 'the installation was not confirmed';
}

/** Has a line for each group of hosts with the same names. */
function listNamed(
  hosts: readonly HostOutcome[],
  select: (host: HostOutcome) => (NameList & { readonly security?: number }) | undefined,
  format: (members: string, names: string) => string,
  limit = MAX_NAMES,
): readonly string[] {
  const named = hosts.flatMap((host) => {
    const list = select(host);
    return list === undefined || list.count === 0 ? [] : [{ member: host.member, list }];
  });
  const groups = groupHosts(named, ({ list }) =>
    list.security === undefined ? formatNames(list, limit) : `${formatNames(list, limit)} (${list.security} security)`,
  );
  if (groups.length <= MAX_VARIANTS)
    return groups.map(({ members, text }) => format(formatHosts(members, hosts), text));
  return [format(formatHosts(memberNames(named).toSorted(), hosts), "each host's list in the report")];
}

const MAX_NAMES = 3;
const MAX_PATHS = 2;

export function formatNames({ count, names }: NameList, limit: number = MAX_NAMES): string {
  const shown = names.slice(0, count > limit ? limit - 1 : count);
  return listAll(count > shown.length ? [...shown, `${count - shown.length} more`] : shown);
}
