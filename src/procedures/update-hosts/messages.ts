/** Text of the operation `update-hosts`. */
import { getPackaging } from '../../domain/observation/packaging.ts';
import type { UpdateHostsTypes } from '../../domain/plan/operations/host-updates.ts';
import { type HostResult, type Installation, type NameList, readHostResult } from '../../domain/run/host-results.ts';
import type { StepRecord } from '../../domain/run/run.ts';
import { inflect, joinSentences, listTruncated, plural } from '../../text/grammar.ts';
import type { RefusalMessages } from '../../text/refusal-messages.ts';
import type { ProcedureMessages } from '../procedure.ts';
import { describeReboots, formatEvacuatedHosts, formatHostOrder, listExpecting } from '../shared/host-messages.ts';
import { formatHostStageTitle } from '../shared/messages.ts';
import {
  formatCounts,
  formatDaemonHint,
  formatLeftOut,
  formatMissingSecuritySource,
  formatPackageFile,
  groupHosts,
  listNotable,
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
    const leftOut = joinSentences(formatLeftOut(updates), formatDaemonHint(updates, getPackaging(plan).product));
    const warnings = [formatMissingSecuritySource(updates), leftOut].filter((text) => text !== null);
    return {
      ...reboots,
      action: formatAction(details),
      rollback: 'None: packages are not downgraded. The first failure pauses the run before the next host.',
      warnings: [...warnings.filter((text) => text !== ''), ...reboots.warnings],
      details: [...listPackageParagraphs(updates), HOW_INSTALLED, ...reboots.details],
    };
  },
  attachment: ({ cluster }, { details }) => ({
    name: `${cluster}-updates.txt`,
    text: formatPackageFile(details.updates),
  }),
  verified: ({ details }) => `Updated ${formatScope(details)}, ${formatRebootCount(details)}. All members are online.`,
  result: ({ details }, steps) => formatResult(details, steps),
  argumentNote: (_, { call }) =>
    'sha256' in call
      ? 'The hash covers the name, the version and the file hash of each package for this member.'
      : null,
  stageTitle: (_, stage, pkg) => formatHostStageTitle(stage, pkg),
};

const HOW_INSTALLED =
  'apt installs only these versions, and removes and downgrades nothing. It keeps changed configuration files, and restarts no service.';

export const UPDATE_HOSTS_REFUSALS: RefusalMessages<'no-updates'> = {
  'no-updates': ({ updates, isSecurityOnly }, pkg) =>
    joinSentences(
      `There are no ${isSecurityOnly ? 'security ' : ''}updates to install on ${listTruncated(updates.map(({ member }) => member))}, and no reboot is known to be due.`,
      formatMissingSecuritySource(updates),
      formatLeftOut(updates),
      formatDaemonHint(updates, pkg.product),
    ),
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
  const notable = listNotable(details.updates);
  const expected = listExpecting(details, 'reboot');
  return joinSentences(
    `Install ${formatCounts(details.updates)}.`,
    notable.length === 0 ? null : `That includes ${listTruncated(notable)}.`,
    details.hosts.length === 1
      ? 'The host then reboots if that is due.'
      : `The run takes the hosts${formatHostOrder(details).slice(1)}, and reboots each if that is due.`,
    expected.length === 0 ? 'No reboot is expected.' : `Expected to reboot: ${listTruncated(expected)}.`,
    formatEvacuatedHosts(details),
  );
}

/** A card has room for this many different results. The JSON output has all. */
const MAX_RESULTS = 8;

function formatResult({ updates }: UpdateDetails, steps: readonly StepRecord[]): string {
  const groups = groupHosts(updates, ({ member, packages }) =>
    formatHostResult(readHostResult(steps, member), packages.length),
  );
  const others = groups.slice(MAX_RESULTS).flatMap(({ members }) => members);
  return [
    ...groups.slice(0, MAX_RESULTS).map(({ members, text }) => `${listTruncated(members)}: ${text}`),
    ...(others.length === 0 ? [] : [`For ${listTruncated(others)}, see this run's JSON output.`]),
  ].join('\n');
}

const REBOOT_OUTCOMES: Readonly<Record<NonNullable<HostResult['reboot']>, string>> = {
  done: 'rebooted',
  'not-due': 'no reboot was due',
  'not-decidable': 'not rebooted, because Lockstep cannot tell whether its kernel is current',
};

function formatHostResult({ installation, reboot, pending }: HostResult, approved: number): string {
  const unreported = approved === 0 ? 'nothing to install' : 'the installation was not confirmed';
  const installed = installation === null ? unreported : `${plural(installation.installed, 'package')} installed`;
  return joinSentences(
    `${installed}${reboot === null ? '' : `, ${REBOOT_OUTCOMES[reboot]}`}.`,
    ...(installation === null ? [] : listExceptions(installation)),
    formatPending(pending),
  );
}

function listExceptions({ present, skipped, kept }: Installation): readonly (string | null)[] {
  const files = inflect(kept.count, 'file', 'files');
  return [
    present.count === 0 ? null : `Already up to date: ${formatNames(present)}.`,
    skipped.count === 0 ? null : `Not installed, because apt now holds or keeps back: ${formatNames(skipped)}.`,
    kept.count === 0 ? null : `Changed configuration ${files} kept; compare with ${formatNames(kept)}.`,
  ];
}

function formatPending(pending: HostResult['pending']): string {
  if (pending === null) return 'What is still pending is unknown, because the package lists could not be fetched.';
  if (pending.count === 0) return 'Nothing is pending.';
  return `Still pending: ${formatNames(pending)} (${pending.security} security).`;
}

const MAX_NAMES = 4;

function formatNames({ count, names }: NameList): string {
  const shown = names.slice(0, MAX_NAMES);
  return listTruncated(count > shown.length ? [...shown, `${count - shown.length} more`] : shown);
}
