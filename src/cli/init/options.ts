/** Parses and validates the arguments of `lockstep init`. */
import { CLUSTER_NAME_PATTERN } from '../../domain/common/ids.ts';
import type { Problem } from '../../domain/common/problem.ts';
import { err, ok, type Result } from '../../domain/common/result.ts';
import type { StepGroup } from '../../domain/plan/step-groups.ts';
import { formatShellUsage } from '../../messages/cli/manual.ts';
import type { Hint } from '../../text/hint.ts';
import { ACCESS_OPTION_TYPES, type AccessOptions, parseAccessOptions, parseGroups } from '../member-setup/settings.ts';
import { parseOptions } from '../shared/options.ts';
import type { Destination } from './admin-ssh.ts';
import { LOGIN_OPTION_TYPES, type LoginOptions, parseDestination, parseLoginOptions } from './login-options.ts';

export interface InitOptions {
  /** The member that the administrator named. Without one, the cluster must be configured already. */
  readonly seed: Destination | null;
  readonly login: LoginOptions;
  readonly name: string | null;
  readonly access: AccessOptions;
  /** The groups that each member gets in addition to its own. */
  readonly addedGroups: readonly StepGroup[];
  /** As they were typed. `team.ts` parses them, which for a name needs the configuration. */
  readonly channels: readonly string[];
  readonly people: readonly string[];
  readonly config: string | undefined;
  readonly assumesYes: boolean;
  readonly acceptsNewHostKeys: boolean;
  readonly isDryRun: boolean;
}

const OPTION_TYPES = {
  ...ACCESS_OPTION_TYPES,
  ...LOGIN_OPTION_TYPES,
  name: 'string',
  channel: 'lines',
  person: 'lines',
  'add-groups': 'string',
  config: 'string',
  yes: 'boolean',
  'accept-new-host-keys': 'boolean',
  'dry-run': 'boolean',
} as const;

export function parseInitOptions(args: readonly string[]): Result<InitOptions, Pick<Problem, 'text' | 'next'>> {
  const parsed = parseOptions(args, OPTION_TYPES, formatShellUsage('init'));
  if (!parsed.ok) return parsed;
  const { values, rest } = parsed.value;
  const login = parseLoginOptions(values);
  if (!login.ok) return login;
  const seed = parseSeed(rest, login.value);
  if (!seed.ok) return seed;
  if (values.name !== undefined && !CLUSTER_NAME_PATTERN.test(values.name)) {
    return err({
      text: `Invalid cluster name ${JSON.stringify(values.name)}. A name has up to 63 letters, digits, dots, hyphens and underscores.`,
      next: 'Use, for example, --name prod',
    });
  }
  const added = values['add-groups'];
  if (added !== undefined && (values.access !== undefined || values.allow !== undefined)) {
    return err({
      text: '--add-groups keeps the groups that the members allow, so it cannot be combined with --access or --allow.',
      next: 'Leave out one of the options.',
    });
  }
  const addedGroups = added === undefined ? ok([]) : parseGroups(added);
  if (!addedGroups.ok) return addedGroups;
  const access = parseAccessOptions(addedGroups.value.length === 0 ? values : { ...values, access: 'restricted' });
  if (!access.ok) return access;
  return ok({
    seed: seed.value,
    login: login.value,
    name: values.name ?? null,
    access: access.value,
    addedGroups: addedGroups.value,
    channels: values.channel?.split('\n') ?? [],
    people: values.person?.split('\n') ?? [],
    config: values.config,
    assumesYes: values.yes,
    acceptsNewHostKeys: values['accept-new-host-keys'],
    isDryRun: values['dry-run'],
  });
}

function parseSeed([typed, extra]: readonly string[], { user, jumps }: LoginOptions): Result<Destination | null, Hint> {
  if (typed === undefined) return ok(null);
  if (extra !== undefined) {
    return err({
      text: '"init" takes only one member, written as you would for ssh. It finds the others.',
      next: 'lockstep init USER@MEMBER',
    });
  }
  const hop = parseDestination(typed);
  if (hop !== null) return ok({ ...hop, user: user ?? hop.user, jumps });
  return err({
    text: `${JSON.stringify(typed)} is not an SSH destination.`,
    next: 'Use [USER@]HOST[:PORT] or an alias from ~/.ssh/config, for example: lockstep init ubuntu@10.0.0.1',
  });
}
