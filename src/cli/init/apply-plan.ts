/** Carries out the plan of `lockstep init`: it sets up the members, writes the files, reloads the service and checks the result. */
import { existsSync } from 'node:fs';
import { findOwnDataDir } from '../../config/load.ts';
import type { EditedYaml } from '../../config/yaml-edit.ts';
import { ok, type Result } from '../../domain/common/result.ts';
import { INIT_MESSAGES, SERVICE_ROUTE_ERRORS } from '../../messages/cli/init.ts';
import type { Hint } from '../../text/hint.ts';
import { runDoctor } from '../admin/doctor-command.ts';
import { derivePublicKeys } from '../member-setup/public-keys.ts';
import { runStatus } from '../query/query-command.ts';
import { reloadService } from '../service/reload-command.ts';
import type { PathOptions } from '../shared/options.ts';
import { defaultsToService, locate } from '../shared/setup.ts';
import { formatCommandWithPaths } from '../shared/shell-hints.ts';
import { reportUsageError } from '../shared/usage-error.ts';
import type { AdminSsh } from './admin-ssh.ts';
import { type ConfigFile, readNewCluster, writeConfigFile } from './config-file.ts';
import { type Dialog, printFailures } from './dialog.ts';
import { appendLines, createFile, createKey, formatPath } from './local-files.ts';
import type { InitOptions } from './options.ts';
import { type Plan, planConfig, planSshConfig } from './plan.ts';
import { isServiceRunning } from './running-service.ts';
import { findLoginError } from './service-route.ts';
import { prepareScripts, setUpMembers } from './set-up-members.ts';

export interface Session {
  readonly options: InitOptions;
  readonly dialog: Dialog;
  readonly ssh: AdminSsh;
  /** The command line, to run it again. */
  readonly command: string;
}

export const INCOMPLETE_EXIT = 1;

export async function applyPlan(session: Session, plan: Plan): Promise<number> {
  const { options, dialog, ssh } = session;
  const { file, target } = plan;
  const question = target.configured === null ? 'Set up the members now? (yes or no)' : INIT_MESSAGES.confirmChange();
  const setsUpMembers = options.assumesYes || (await dialog.confirm(question));
  if (
    !setsUpMembers &&
    (target.configured !== null ||
      !(await dialog.confirm('Create only the files on this host, to set up the members yourself? (yes or no)')))
  ) {
    dialog.print('Nothing was changed.');
    return INCOMPLETE_EXIT;
  }
  // The key is saved before a member authorizes it, so that a second attempt installs the same one.
  const created = existsSync(target.keyPath) ? ok(null) : createKey(target.keyPath, ssh.directory, file.serviceOwner);
  const saved = created.ok ? appendLines(target.knownHostsPath, plan.knownHostsLines) : created;
  const scripts = saved.ok ? prepareScripts(options, target, plan.policies) : saved;
  if (!scripts.ok) return reportIncomplete(scripts.error);

  dialog.print('');
  const setup = setsUpMembers ? await setUpMembers(dialog, plan.members, scripts.value) : null;
  const client = setup?.needsCertificate === true ? 'openssh' : plan.client;
  const isNewToService = file.serviceOwner !== null && target.configured === null;
  const problem = isNewToService && setup !== null ? await findServiceLoginProblem({ ...plan, client }) : null;
  if (problem !== null) {
    printFailures(dialog, setup?.failures ?? []);
    return reportIncomplete(problem);
  }
  const written = writeFiles(dialog, { ...plan, client }, setup?.succeeded ?? []);
  if (!written.ok) return reportIncomplete(written.error);
  if (setup === null) {
    dialog.print('', ...INIT_MESSAGES.setUpYourself(formatManualSetup(options, plan)));
    return 0;
  }
  if (!(await reloadIfRunning(dialog, file))) return INCOMPLETE_EXIT;
  return checkSetup(session, plan, setup.failures);
}

/** The service would alert people about a cluster that it cannot reach. */
async function findServiceLoginProblem(plan: Plan): Promise<Hint | null> {
  const { file, target, jump } = plan;
  const config = planConfig(plan, []);
  const cluster = config.ok ? readNewCluster(file.path, config.value.text, target.name) : config;
  if (!cluster.ok) return cluster.error;
  const error = await findLoginError(cluster.value);
  if (error === null) return null;
  const keys = derivePublicKeys(target.keyPath);
  if (!keys.ok) return keys.error;
  return SERVICE_ROUTE_ERRORS.loginFailed({ cluster: target.name, error, jump, publicKey: keys.value.join() });
}

/** clusters.yaml is last, so that everything that it names exists. */
function writeFiles(dialog: Dialog, plan: Plan, setUp: readonly string[]): Result<null, Hint> {
  const sshConfig = planSshConfig(plan);
  const created =
    sshConfig === null || existsSync(sshConfig.path) ? ok(null) : createFile(sshConfig.path, sshConfig.text, 0o644);
  const config = created.ok ? planConfig(plan, setUp) : created;
  return config.ok ? saveConfig(dialog, plan.file, config.value) : config;
}

export function saveConfig(dialog: Dialog, file: ConfigFile, { text, diff }: EditedYaml): Result<null, Hint> {
  const written = diff.length > 0 ? writeConfigFile(file, text) : ok(null);
  if (written.ok) dialog.print(`${diff.length > 0 ? 'Wrote' : 'Kept'} ${formatPath(file.path)}`);
  return written;
}

/** Also reloads an unchanged file, because an earlier attempt may have ended after writing it. Returns false on failure. */
export async function reloadIfRunning(dialog: Dialog, file: ConfigFile): Promise<boolean> {
  if (file.existing === null) return true;
  const running = await isServiceRunning(file.existing.dataDir, file.path);
  if (!running.ok) {
    reportUsageError(running.error);
    return false;
  }
  if (running.value) return (await reloadService(file.existing.dataDir)) === 0;
  dialog.print(INIT_MESSAGES.notReloaded());
  return true;
}

async function checkSetup(session: Session, plan: Plan, failures: readonly Hint[]): Promise<number> {
  const { options, dialog } = session;
  const { file, target } = plan;
  const paths = chooseCheckPaths(options, plan);
  const formatCommand = (line: string): string => formatCommandWithPaths(line, paths);
  const doctorCommand = formatCommand(`doctor ${target.name}`);
  dialog.print('', INIT_MESSAGES.running(doctorCommand));
  const doctorCode = await runDoctor({ ...paths, cluster: target.name, skipsAlerts: true });
  dialog.print('', INIT_MESSAGES.running(formatCommand(`status ${target.name}`)));
  await runStatus({ ...paths, cluster: target.name });
  const usesProxy = target.configured === null && plan.members.some(({ route }) => route?.proxy);
  if (usesProxy && file.serviceOwner === null) dialog.print('', INIT_MESSAGES.proxyNote());
  printFailures(dialog, failures);
  if (failures.length > 0) {
    dialog.print('', INIT_MESSAGES.incomplete(failures.length, plan.members.length, session.command));
    return INCOMPLETE_EXIT;
  }
  if (doctorCode !== 0) {
    dialog.print('', `The members are set up, but a check above failed. Fix it and run: ${doctorCommand}`);
    return INCOMPLETE_EXIT;
  }
  dialog.print('', `Lockstep is connected to ${target.name}. Check it at any time with: ${formatCommand('status')}`);
  if (file.existing === null && !defaultsToService({}))
    dialog.print(INIT_MESSAGES.installService(formatCommand('service-setup')));
  return 0;
}

/** On the host of a service, the checks of another file would otherwise be refused. */
function chooseCheckPaths(options: InitOptions, { file }: Plan): PathOptions {
  if (!defaultsToService({})) return { config: options.config };
  const config = formatPath(file.path);
  return locate({ config }, 'directory').ok ? {} : { config, data: findOwnDataDir() };
}

export function reportIncomplete(problem: Hint): number {
  reportUsageError(problem);
  return INCOMPLETE_EXIT;
}

function formatManualSetup(options: InitOptions, { target, policies }: Plan): string {
  const { from } = options.access;
  const groups = policies.find(({ policy }) => policy === 'replace')?.after ?? [];
  const flags = [
    ...(groups.length === 0 ? [] : ['--allow', groups.join(',')]),
    ...(from === null ? [] : ['--from', from]),
  ];
  return formatCommandWithPaths(['member-setup', target.name, ...flags].join(' '), options);
}
