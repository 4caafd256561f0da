/** `lockstep update-program`: updates `lockstep-member` on the configured members, through the administrator's own SSH login. */
import pLimit from 'p-limit';
import { err, ok, type Result } from '../../domain/common/result.ts';
import type { ClusterConfig } from '../../domain/observation/cluster-config.ts';
import { ARGUMENT_ERRORS } from '../../messages/cli/arguments.ts';
import { LOGIN_MESSAGES, UPDATE_MESSAGES } from '../../messages/cli/init.ts';
import { formatShellUsage } from '../../messages/cli/manual.ts';
import type { Hint } from '../../text/hint.ts';
import { buildSetupScript } from '../member-setup/script.ts';
import { readVersion } from '../shared/installation.ts';
import { parseOptions } from '../shared/options.ts';
import { readConfigured, selectCluster, type Setup } from '../shared/setup.ts';
import { formatCommandLine } from '../shared/shell-hints.ts';
import { reportUsageError } from '../shared/usage-error.ts';
import { openAdminSsh } from './admin-ssh.ts';
import { createDialog, type Dialog, printFailures } from './dialog.ts';
import { createHostKeys, type HostKey } from './host-keys.ts';
import { LOGIN_OPTION_TYPES, type LoginOptions, parseLoginOptions } from './login-options.ts';
import { createLogins, type Logins, MAX_CONCURRENT_HOSTS } from './logins.ts';
import { askLogin } from './questions.ts';
import { chooseSshConfig, listMemberRoutes } from './routes.ts';
import { isServiceRunning } from './running-service.ts';
import { type ReachedMember, runSetupScript } from './set-up-members.ts';
import { needsSudo, repeatWithSudo } from './sudo.ts';

const USAGE = formatShellUsage('update-program');
const OPTION_TYPES = { ...LOGIN_OPTION_TYPES, 'accept-new-host-keys': 'boolean', config: 'string' } as const;

interface Update {
  readonly setup: Setup;
  readonly login: LoginOptions;
  readonly acceptsNewKeys: boolean;
  readonly dialog: Dialog;
  readonly script: string;
}

/** Returns 0 if every member that has the program is up to date, and otherwise 1. */
export async function updateProgramCommand(args: readonly string[]): Promise<number> {
  const parsed = parseOptions(args, OPTION_TYPES, USAGE);
  if (!parsed.ok) return reportUsageError(parsed.error);
  const { values, rest } = parsed.value;
  const [name, extra] = rest;
  if (extra !== undefined) return reportUsageError(ARGUMENT_ERRORS.unexpectedArgument('update-program', extra, USAGE));
  const login = parseLoginOptions(values);
  if (!login.ok) return reportUsageError(login.error);
  if (needsSudo(values.config)) return repeatWithSudo();
  const opened = readConfigured({ config: values.config, selectWarnings: () => [] });
  if (!opened.ok) return opened.exitCode;
  const { setup } = opened;
  const { clusters, clustersPath } = setup.config;
  const named =
    name === undefined ? null : selectCluster(clusters, name, (other) => `lockstep update-program ${other}`);
  if (named?.ok === false) return reportUsageError(named.error);
  const running = await isServiceRunning(setup.dataDir, clustersPath ?? '');
  if (!running.ok) return reportUsageError(running.error);

  const dialog = createDialog();
  const script = buildSetupScript({ action: 'update' }, readVersion());
  const update = { setup, login: login.value, acceptsNewKeys: values['accept-new-host-keys'], dialog, script };
  const results: Result<null, Hint>[] = [];
  for (const cluster of named === null ? clusters : [named.value]) {
    if (cluster.ssh.access === 'shell') dialog.print(UPDATE_MESSAGES.noProgram(cluster.name));
    else results.push(...(await updateCluster(update, cluster)));
  }
  const failures = results.flatMap((result) => (result.ok ? [] : [result.error]));
  printFailures(dialog, failures);
  if (results.length > 0) {
    const command = formatCommandLine('update-program', args);
    dialog.print('', UPDATE_MESSAGES.summary(results.length, failures.length, command));
  }
  return failures.length === 0 ? 0 : 1;
}

/** Each cluster has connections of its own, so that neither its host keys nor its sudo password apply to another. */
async function updateCluster(update: Update, cluster: ClusterConfig): Promise<readonly Result<null, Hint>[]> {
  const { setup, acceptsNewKeys, dialog } = update;
  const sshConfig = chooseSshConfig(update.login, cluster, setup.serviceOwner);
  const ssh = openAdminSsh({ sshConfig, isInteractive: dialog.isInteractive });
  try {
    const login = await askLogin(dialog, ssh, cluster, update.login);
    dialog.print(UPDATE_MESSAGES.cluster(cluster.name, cluster.members.length));
    const routes = await listMemberRoutes(ssh, cluster, login);
    if (!routes.ok) return cluster.members.map(() => err(LOGIN_MESSAGES.sshFailed(routes.error)));
    const hostKeys = createHostKeys({ ssh, dialog, knownHostsPath: cluster.ssh.knownHostsPath, acceptsNewKeys });
    const logins = createLogins({ ssh, dialog, hostKeys });
    const scans = await logins.scanAll(routes.value.map(({ name, route }) => ({ label: name, routes: [route] })));
    const trusted = await hostKeys.review(scans.flatMap(({ key }) => (key.ok ? [key.value] : [])));
    const members: Result<ReachedMember, Hint>[] = [];
    for (const { label, key } of scans) {
      const member = key.ok ? await reachMember(logins, key.value, trusted) : key;
      if (!member.ok) dialog.print(`  ${label}: skipped`);
      members.push(member);
    }
    return await pLimit(MAX_CONCURRENT_HOSTS).map(members, async (member) =>
      member.ok ? updateMember(update, member.value) : member,
    );
  } finally {
    ssh.close();
  }
}

async function reachMember(
  logins: Logins,
  key: HostKey,
  trusted: readonly HostKey[],
): Promise<Result<ReachedMember, Hint>> {
  const shell = await logins.open(key, trusted);
  return shell.ok ? ok({ label: key.label, shell: shell.value, sshCommand: key.route.command }) : shell;
}

async function updateMember({ dialog, script }: Update, member: ReachedMember): Promise<Result<null, Hint>> {
  const result = await runSetupScript(member, script);
  if (!result.ok) {
    dialog.print(`  ${member.label}: failed`);
    return result;
  }
  dialog.print(`  ${member.label}: ${result.value.hasChanged ? 'updated' : 'already up to date'}`);
  return ok(null);
}
