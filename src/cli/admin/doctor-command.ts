/**
 * `lockstep doctor`: runs the same checks as the chat command. It needs no chat connection and takes no lock, so it
 * works beside a running service.
 */
import { toTerminalSafeJson } from '../../adapters/console/json-lines.ts';
import { renderMessage, type Layout } from '../../adapters/console/render.ts';
import { EMPTY_STORE } from '../../adapters/sqlite/empty-store.ts';
import type { AppDeps } from '../../app/context/deps.ts';
import { runDoctorChecks } from '../../app/status/doctor-checks.ts';
import { checkHeartbeat } from '../../app/watch/heartbeat-status.ts';
import { mono, text } from '../../chat/build.ts';
import type { Block, Message } from '../../chat/message.ts';
import { doctorData, doctorDetailMessage, hasFailure, type DoctorCheck } from '../../chat/views/doctor.ts';
import { toVisibleLines } from '../../chat/visible.ts';
import { hasChat } from '../../config/tokens.ts';
import type { Config } from '../../config/load.ts';
import { isMissingTokenWarning } from '../../config/tokens.ts';
import type { ClusterConfig } from '../../domain/observation/cluster-config.ts';
import { DOCTOR_CARD } from '../../messages/cards/answers.ts';
import { ARGUMENT_ERRORS } from '../../messages/cli/arguments.ts';
import { formatShellUsage } from '../../messages/cli/manual.ts';
import { findRunningStatus } from '../shared/reload-status.ts';
import { checkAlertsFromShell, listMissingSecrets } from '../shared/alert-checks.ts';
import { expandBundledPaths } from '../shared/installation.ts';
import { runLocalChecksWithoutLock, toConfigChecks } from '../shared/local-checks.ts';
import { parseOptions, type PathOptions } from '../shared/options.ts';
import { createProgressLine } from '../shared/progress-line.ts';
import { createQueryDeps, openStoreIfPresent } from '../query/query-deps.ts';
import { repeatWithServiceCertificates } from '../shared/service-certificates.ts';
import { loadConfigured, openConfigured, selectCluster, type Setup } from '../shared/setup.ts';
import { formatCommandWithPaths } from '../shared/shell-hints.ts';
import { outputLayout, writeStdout } from '../shared/terminal.ts';
import { reportUsageError, USAGE_EXIT } from '../shared/usage-error.ts';

const USAGE = formatShellUsage('doctor');

export interface DoctorOptions extends PathOptions {
  /** Defaults to all clusters. */
  readonly cluster?: string | undefined;
  readonly json?: boolean;
  /** Set by `init`, for which a channel is optional. */
  readonly skipsAlerts?: boolean;
}

export async function doctorCommand(args: readonly string[]): Promise<number> {
  const parsed = parseOptions(args, { config: 'string', data: 'string', json: 'boolean' } as const, USAGE);
  if (!parsed.ok) return reportUsageError(parsed.error);
  const [cluster, extra] = parsed.value.rest;
  if (extra !== undefined) return reportUsageError(ARGUMENT_ERRORS.unexpectedArgument('doctor', extra, USAGE));
  // Unlike the signal's default action, this erases the progress line.
  process.once('SIGINT', () => process.exit(130));
  return repeatWithServiceCertificates(parsed.value.values) ?? runDoctor({ ...parsed.value.values, cluster });
}

/** Runs and prints the checks. Returns 0 if none failed, 1 if one did, and 2 if they could not be run. */
export async function runDoctor(options: DoctorOptions): Promise<number> {
  const { config, data, cluster, json = false } = options;
  const paths = { config, data };
  const loaded = json ? loadConfigured(paths, 'directory') : null;
  if (loaded?.ok === false) {
    await writeStdout(formatJson(toConfigChecks(loaded.error)));
    return USAGE_EXIT;
  }
  // The warnings are reported as checks.
  const opened = openConfigured({ ...paths, selectWarnings: () => [] });
  if (!opened.ok) return opened.exitCode;
  const formatCommand = (name: string, target = cluster): string =>
    formatCommandWithPaths(target === undefined ? name : `${name} ${target}`, paths);
  const { clusters } = opened.setup.config;
  const named =
    cluster === undefined ? null : selectCluster(clusters, cluster, (name) => formatCommand('doctor', name));
  if (named?.ok === false) return reportUsageError(named.error);
  const selected = named === null ? clusters : [named.value];
  const checks = (await collectChecks(opened.setup, selected, options)).map((check) => adaptToShell(check, config));
  const hasFailed = hasFailure(checks);
  const next = text(DOCTOR_CARD.next(hasFailed), mono(formatCommand(hasFailed ? 'doctor' : 'status')));
  const output = json ? formatJson(checks) : formatText(doctorDetailMessage(checks, next), outputLayout());
  return (await writeStdout(output)) && !hasFailed ? 0 : 1;
}

async function collectChecks(
  setup: Setup,
  clusters: readonly ClusterConfig[],
  { skipsAlerts = false }: DoctorOptions,
): Promise<readonly DoctorCheck[]> {
  // The store identifies this installation's own locks, and has the last heartbeat. If it cannot be read, the database check says why.
  const store = await openStoreIfPresent(setup.dataDir);
  const query = await createQueryDeps(setup.config, (store.ok ? store.value : null) ?? EMPTY_STORE);
  const localChecks = async (): Promise<readonly DoctorCheck[]> => [
    ...(await runLocalChecksWithoutLock(withoutTokenWarnings(setup))),
    ...(await checkChats({ ...setup.config, clusters }, query.deps)),
    ...(skipsAlerts ? [] : checkAlertsFromShell(query.deps.store, { ...setup.config, clusters })),
    ...checkHeartbeat(query.deps.store, {
      isConfigured: setup.config.heartbeatUrl !== null,
      now: query.deps.clock.nowMs(),
    }),
  ];
  const progress = createProgressLine();
  try {
    return await runDoctorChecks({ ...query.deps, localChecks }, clusters, progress.show);
  } finally {
    progress.clear();
    await query.close();
  }
}

/** The alert checks say which tokens a running service has. */
function withoutTokenWarnings(setup: Setup): Setup {
  if (findRunningStatus(setup.dataDir) === null) return setup;
  const warnings = setup.config.warnings.filter((warning) => !isMissingTokenWarning(warning));
  return { ...setup, config: { ...setup.config, warnings } };
}

async function checkChats(
  config: Config,
  system: Pick<AppDeps, 'clock' | 'timers' | 'log'>,
): Promise<readonly DoctorCheck[]> {
  if (!hasChat(config) && config.webhookUrl === null) return [];
  // Trying this shell's secrets would say nothing about a service that has others.
  if (listMissingSecrets(config, findRunningStatus(config.dataDir)).length > 0) return [];
  const { checkConfiguredChats } = await import('../service/chats.ts');
  const { clock, timers, log } = system;
  return checkConfiguredChats({ access: config, clusters: config.clusters, clock, timers, log });
}

/** Makes the paths and Lockstep commands in a check work from this shell. */
function adaptToShell(check: DoctorCheck, config: string | undefined): DoctorCheck {
  const { next, command } = check;
  const adapted = command?.replace(/^lockstep ([^|]+)(?= \||$)/, (_match, args: string) =>
    formatCommandWithPaths(args, { config }),
  );
  return {
    ...check,
    next: next === null ? null : expandBundledPaths(next),
    ...(adapted === undefined ? {} : { command: adapted }),
  };
}

function formatJson(checks: readonly DoctorCheck[]): string {
  return `${toTerminalSafeJson(doctorData(checks))}\n`;
}

/** Renders the card, but leaves commands and YAML unwrapped and without a margin rule, so that they can be pasted. */
function formatText(message: Message, layout: Layout): string {
  const render = (block: Block): readonly string[] => {
    if (block.kind === 'code') return toVisibleLines(block.text).map((line) => `      ${line}`);
    const lines = renderMessage({ ...message, blocks: [block] }, layout);
    return block.kind === 'table' ? ['', ...lines, ''] : lines;
  };
  return `${message.blocks.flatMap(render).join('\n')}\n`;
}
