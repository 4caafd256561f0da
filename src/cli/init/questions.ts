/** Asks for what neither the options nor the existing configuration say: the login, the channel, the people, the access and the update schedule. */
import { parseRecurrence } from '../../config/update-schedule.ts';
import { isIndividual, parseTimeZone, parseUser } from '../../config/values.ts';
import { err, ok, type Result } from '../../domain/common/result.ts';
import type { ClusterConfig } from '../../domain/observation/cluster-config.ts';
import { ACCESS_LEVELS } from '../../domain/plan/step-groups.ts';
import { QUESTIONS } from '../../messages/cli/init-questions.ts';
import type { Hint } from '../../text/hint.ts';
import { type AccessOptions, allowGroups } from '../member-setup/settings.ts';
import type { AdminSsh } from './admin-ssh.ts';
import type { ScheduleAnswer } from './config-edits.ts';
import type { Dialog } from './dialog.ts';
import type { LoginOptions } from './login-options.ts';
import type { InitOptions } from './options.ts';
import { listMemberRoutes } from './routes.ts';
import type { Target } from './target.ts';
import { type Channel, parseChannel, parseTeamMember, type Team, type TeamMember } from './team.ts';

export interface Answers {
  readonly team: Team;
  readonly access: AccessOptions;
  readonly schedule?: ScheduleAnswer | null;
}

/** An empty answer leaves a setting as it is, which for a new cluster means no channel, no roles and read-only access. */
export async function askQuestions(
  dialog: Dialog,
  given: Answers,
  options: InitOptions,
  target: Target,
): Promise<Answers> {
  if (!dialog.isInteractive || options.assumesYes) return given;
  const { configured } = target;
  const hasChannel = Object.values(configured?.channels ?? {}).some((id) => id !== null);
  const hasRoles = configured !== null && configured.roles.operators.length + configured.roles.approvers.length > 0;
  const { team, access } = given;
  const answers = {
    team: {
      channels: team.channels.length > 0 || hasChannel ? team.channels : await askChannel(dialog),
      members: team.members.length > 0 || hasRoles ? team.members : await askPeople(dialog, target.knownPeople),
    },
    access: access.access === null ? await askAccess(dialog, access, target) : access,
  };
  const needsSchedule =
    answers.access.groups?.includes('packages') === true && configured?.updateSchedule === undefined;
  return { ...answers, schedule: needsSchedule ? await askSchedule(dialog, configured) : null };
}

/** The configuration has only Lockstep's user. The administrator's is asked for, unless an option or `~/.ssh/config` names one. */
export async function askLogin(
  dialog: Dialog,
  ssh: AdminSsh,
  cluster: ClusterConfig,
  given: LoginOptions,
): Promise<LoginOptions> {
  if (!dialog.isInteractive || given.user !== null) return given;
  const routes = await listMemberRoutes(ssh, cluster, given);
  if (!routes.ok || routes.value.some(({ route }) => route.user !== ssh.user)) return given;
  return { ...given, user: await askUntilValid(dialog, QUESTIONS.login(cluster.name, ssh.user), parseUser) };
}

async function askChannel(dialog: Dialog): Promise<readonly Channel[]> {
  dialog.print('', ...QUESTIONS.channel.intro);
  const channel = await askUntilValid(dialog, QUESTIONS.channel.prompt, parseChannel);
  return channel === null ? [] : [channel];
}

async function askPeople(dialog: Dialog, knownNames: readonly string[]): Promise<readonly TeamMember[]> {
  dialog.print('', ...QUESTIONS.people.intro(knownNames));
  const members: TeamMember[] = [];
  for (;;) {
    const prompt = QUESTIONS.people.prompt(members.length + 1);
    const member = await askUntilValid(dialog, prompt, (typed) =>
      parseTeamMember(typed, [...knownNames, ...members.map(({ name }) => name)]),
    );
    if (member === null) break;
    members.push(member);
  }
  if (members.length === 1 && isIndividual(members[0]?.name ?? '')) dialog.print(QUESTIONS.people.alone);
  return members;
}

async function askAccess(dialog: Dialog, given: AccessOptions, { access }: Target): Promise<AccessOptions> {
  dialog.print('', ...QUESTIONS.access.intro);
  const chosen = await askUntilValid(dialog, QUESTIONS.access.prompt(access), (typed) => {
    const groups = ACCESS_LEVELS.get(typed.toLowerCase());
    return groups === undefined ? err(QUESTIONS.access.invalid(typed)) : ok(groups);
  });
  return chosen === null ? given : { ...given, ...allowGroups(chosen) };
}

async function askSchedule(dialog: Dialog, configured: ClusterConfig | null): Promise<ScheduleAnswer | null> {
  dialog.print('', ...QUESTIONS.schedule.intro);
  const when = await askUntilValid(dialog, QUESTIONS.schedule.prompt, (typed) => {
    const parsed = parseRecurrence(typed);
    return parsed.ok ? ok(typed) : parsed;
  });
  if (when === null) return null;
  const usual = configured?.changeWindow?.timezone ?? Intl.DateTimeFormat().resolvedOptions().timeZone;
  return { when, timezone: (await askUntilValid(dialog, QUESTIONS.schedule.timezone(usual), parseTimeZone)) ?? usual };
}

/** Returns null for an empty answer. */
async function askUntilValid<T>(
  dialog: Dialog,
  prompt: string,
  parse: (typed: string) => Result<T, Hint>,
): Promise<T | null> {
  for (;;) {
    const typed = (await dialog.ask(prompt)).trim();
    if (typed === '') return null;
    const parsed = parse(typed);
    if (parsed.ok) return parsed.value;
    dialog.print(`  ${parsed.error.text} ${parsed.error.next}`);
  }
}
