/**
 * `lockstep init`: connects Lockstep to a cluster through the administrator's own SSH login. It discovers the members, asks
 * for the settings and shows its plan, which `apply-plan.ts` carries out. Running it again completes or changes the setup.
 */
import { existsSync } from 'node:fs';
import { err, ok, type Result } from '../../domain/common/result.ts';
import type { ClusterConfig } from '../../domain/observation/cluster-config.ts';
import { INIT_MESSAGES, LOGIN_MESSAGES, TARGET_ERRORS } from '../../messages/cli/init.ts';
import type { Hint } from '../../text/hint.ts';
import { repeatWithServiceCertificates } from '../shared/service-certificates.ts';
import { formatCommandLine } from '../shared/shell-hints.ts';
import { reportUsageError } from '../shared/usage-error.ts';
import { openAdminSsh } from './admin-ssh.ts';
import { applyPlan, INCOMPLETE_EXIT, reportIncomplete, type Session } from './apply-plan.ts';
import { changesOnlyTeam, changeTeam } from './change-team.ts';
import { chooseClient } from './choose-client.ts';
import { type ConfigFile, openConfigFile } from './config-file.ts';
import { createDialog, printFailures } from './dialog.ts';
import { discoverCluster } from './discovery.ts';
import { createHostKeys } from './host-keys.ts';
import { findWriteProblem, formatPath } from './local-files.ts';
import { chooseMemberPolicies } from './member-policies.ts';
import { parseInitOptions } from './options.ts';
import { type Plan, planConfig, planSshConfig } from './plan.ts';
import { askLogin, askQuestions } from './questions.ts';
import { chooseSshConfig, listMemberRoutes, resolveRoute, type Route } from './routes.ts';
import { isServiceRunning } from './running-service.ts';
import { chooseServiceJump } from './service-route.ts';
import { needsSudo, repeatWithSudo } from './sudo.ts';
import { buildTarget, chooseConfiguredCluster, findClusterOfSeed, findDuplicate, type Target } from './target.ts';
import { parseTeam, type Team } from './team.ts';

/** Returns 0 if every member is set up and `doctor` passes, whatever the cluster's health. */
export async function initCommand(args: readonly string[]): Promise<number> {
  const parsed = parseInitOptions(args);
  if (!parsed.ok) return reportUsageError(parsed.error);
  const options = parsed.value;
  const repeated = needsSudo(options.config) ? repeatWithSudo() : repeatWithServiceCertificates(options);
  if (repeated !== null) return repeated;
  const opened = openConfigFile(options.config);
  if (!opened.ok) return opened.error;
  const file = opened.value;
  const running = file.existing === null ? ok(false) : await isServiceRunning(file.existing.dataDir, file.path);
  if (!running.ok) return reportUsageError(running.error);
  const named = options.seed === null ? chooseConfiguredCluster(file, options.name) : ok(null);
  if (!named.ok) return reportUsageError(named.error);
  const dialog = createDialog();
  const command = formatCommandLine('init', args);
  if (!dialog.isInteractive && !options.assumesYes && !options.isDryRun) {
    return reportUsageError({
      text: '"init" asks before it changes the members, but standard input is not a terminal.',
      next: `${command} --yes`,
    });
  }
  if (named.value !== null && changesOnlyTeam(options)) return changeTeam(dialog, options, file, named.value);
  const sshConfig = chooseSshConfig(options.login, named.value, file.serviceOwner);
  const ssh = openAdminSsh({ sshConfig, isInteractive: dialog.isInteractive });
  const session = { options, dialog, ssh, command };
  const start = await findStart(session, file, named.value);
  if (!start.ok) return reportUsageError(start.error);
  const plan = await makePlan(session, file, start.value);
  if (!plan.ok) return reportIncomplete(plan.error);
  const shown = printPlan(session, plan.value);
  if (!shown.ok) return reportUsageError(shown.error);
  return options.isDryRun ? finishDryRun(session, plan.value) : applyPlan(session, plan.value);
}

/** What is known before the first connection. */
interface Start {
  readonly target: Target;
  readonly team: Team;
  /** The first of these that answers is asked for the cluster's members. */
  readonly seeds: readonly Route[];
}

async function findStart(
  session: Session,
  file: ConfigFile,
  named: ClusterConfig | null,
): Promise<Result<Start, Hint>> {
  const { options, ssh } = session;
  const seeds = await listSeeds(session, named);
  if (!seeds.ok) return err(LOGIN_MESSAGES.sshFailed(seeds.error));
  const [seed] = seeds.value;
  const configured =
    named !== null || seed === undefined ? ok(named) : await findClusterOfSeed(ssh, file, seed, options.name);
  if (!configured.ok) return configured;
  const problem = configured.value === null ? findWriteProblem(file.path) : null;
  if (problem !== null) return err(problem);
  const target = buildTarget(file, options, configured.value);
  if (!target.ok) return target;
  const team = parseTeam(options, target.value.knownPeople);
  return team.ok ? ok({ target: target.value, team: team.value, seeds: seeds.value }) : team;
}

async function listSeeds(
  { options, dialog, ssh }: Session,
  named: ClusterConfig | null,
): Promise<Result<readonly Route[], string>> {
  if (options.seed !== null) {
    const route = await resolveRoute(ssh, options.seed);
    return route.ok ? ok([route.value]) : route;
  }
  if (named === null) return ok([]);
  const login = options.assumesYes ? options.login : await askLogin(dialog, ssh, named, options.login);
  const members = await listMemberRoutes(ssh, named, login);
  return members.ok ? ok(members.value.map(({ route }) => route)) : members;
}

async function makePlan(session: Session, file: ConfigFile, start: Start): Promise<Result<Plan, Hint>> {
  const { options, dialog, ssh } = session;
  const { target } = start;
  const { knownHostsPath, configured } = target;
  const hostKeys = createHostKeys({ ssh, dialog, knownHostsPath, acceptsNewKeys: options.acceptsNewHostKeys });
  const discovered = await discoverCluster({ ssh, dialog, hostKeys, configured }, start.seeds);
  if (!discovered.ok) return discovered;
  const members = discovered.value;
  const knownHostsLines = hostKeys.listLines();
  const duplicate = configured === null ? findDuplicate(file.existing?.clusters ?? [], members, knownHostsLines) : null;
  if (duplicate !== null) return err(TARGET_ERRORS.duplicate(formatPath(file.path), duplicate.name));
  const routes = members.flatMap(({ route }) => route ?? []);
  const jump = configured === null && file.serviceOwner !== null ? chooseServiceJump(routes) : ok(null);
  if (!jump.ok) return jump;
  const client = configured?.ssh.client ?? (await chooseClient(members, knownHostsLines));
  const answers = await askQuestions(dialog, { team: start.team, access: options.access }, options, target);
  const access = answers.access.access ?? target.access;
  const requested = { options: answers.access, access, addedGroups: options.addedGroups };
  const policies = await chooseMemberPolicies(members, target, requested);
  const connection = { knownHostsLines, client, adminSshConfig: options.login.sshConfig, jump: jump.value };
  return ok({
    file,
    target,
    members,
    policies,
    access,
    team: answers.team,
    schedule: answers.schedule ?? null,
    ...connection,
  });
}

/** Fails if clusters.yaml cannot be changed as planned. */
function printPlan({ dialog }: Session, plan: Plan): Result<null, Hint> {
  const { file, target, policies } = plan;
  const reached = policies.map(({ member }) => member);
  const config = planConfig(plan, reached);
  if (!config.ok) return config;
  const { diff } = config.value;
  const sshConfig = planSshConfig(plan);
  const paths = [target.keyPath, target.knownHostsPath, ...(sshConfig === null ? [] : [sshConfig.path])];
  dialog.print(
    '',
    ...INIT_MESSAGES.plan({ ...target, policies, newFiles: paths.filter((path) => !existsSync(path)).map(formatPath) }),
    ...INIT_MESSAGES.configChange(formatPath(file.path), file.existing === null ? 'Create' : 'Change', diff),
  );
  return ok(null);
}

function finishDryRun({ dialog }: Session, plan: Plan): number {
  dialog.print('', INIT_MESSAGES.dryRun());
  const failures = plan.members.flatMap(({ shell }) => (shell.ok ? [] : [shell.error]));
  printFailures(dialog, failures);
  return failures.length === 0 ? 0 : INCOMPLETE_EXIT;
}
