/** Validates the options that `member-setup` and `init` share, and combines them with a cluster's configuration. */
import { isIP } from 'node:net';
import { err, ok, type Result } from '../../domain/common/result.ts';
import { ACCESS_LEVELS, DEFAULT_GROUPS, STEP_GROUPS, type StepGroup } from '../../domain/plan/step-groups.ts';
import { type AccessMode, type ClusterConfig, findLoginUser } from '../../domain/observation/cluster-config.ts';
import { MEMBER_SETUP_ERRORS } from '../../messages/cli/member-setup.ts';
import type { Hint } from '../../text/hint.ts';
import type { InstallSettings } from './script.ts';

/** Not `lockstep`: that is the service's own user, which can read the private key if the service runs on a member. */
export const DEFAULT_USER = 'lockstep-member';

/** The name becomes part of a file name in sudoers.d, where sudo ignores names with a dot. */
const USER_NAME = /^[a-z_][a-z0-9_-]{0,31}$/;
const MAX_SOURCES = 64;

export type InstalledAccess = Exclude<AccessMode, 'shell'>;

/** A null value was not given on the command line. */
export interface AccessOptions {
  readonly access: InstalledAccess | null;
  readonly groups: readonly StepGroup[] | null;
  readonly user: string | null;
  readonly from: string | null;
}

export const ACCESS_OPTION_TYPES = { access: 'string', allow: 'string', user: 'string', from: 'string' } as const;

export function parseAccessOptions(
  typed: Readonly<Record<keyof typeof ACCESS_OPTION_TYPES, string | undefined>>,
): Result<AccessOptions, Hint> {
  const { access = null, user = null } = typed;
  if (access !== null && access !== 'read-only' && access !== 'restricted')
    return err(MEMBER_SETUP_ERRORS.invalidAccess(access));
  const groups = typed.allow === undefined ? ok(null) : parseGroups(typed.allow);
  if (!groups.ok) return groups;
  const allowed = groups.value === null ? ({ access, groups: null } as const) : allowGroups(groups.value);
  if (access !== null && access !== allowed.access) {
    return err({
      text: `--allow ${typed.allow} cannot be combined with --access ${access}.`,
      next: 'Leave out either --allow or --access.',
    });
  }
  if (user !== null && !isUsableName(user)) return err(MEMBER_SETUP_ERRORS.invalidUser(user, DEFAULT_USER));
  const from = typed.from === undefined ? ok(null) : parseSources(typed.from);
  return from.ok ? ok({ ...allowed, user, from: from.value }) : from;
}

export function allowGroups(groups: readonly StepGroup[]): Pick<AccessOptions, 'access' | 'groups'> {
  return { access: groups.length === 0 ? 'read-only' : 'restricted', groups };
}

function isUsableName(user: string): boolean {
  return USER_NAME.test(user) && user !== 'root';
}

export function parseGroups(text: string): Result<readonly StepGroup[], Hint> {
  const level = text === 'all' ? STEP_GROUPS : ACCESS_LEVELS.get(text);
  if (level !== undefined) return ok(level);
  const names = text.split(',').map((name) => name.trim());
  const unknown = names.find((name) => !STEP_GROUPS.some((group) => group === name));
  if (unknown === undefined) return ok(STEP_GROUPS.filter((group) => names.includes(group)));
  return err({
    text: `Unknown step group ${JSON.stringify(unknown)}.`,
    next: `Use watch, repair, maintain or all, or any of these separated by commas: ${STEP_GROUPS.join(',')}`,
  });
}

function parseSources(text: string): Result<string, Hint> {
  if (text === 'any') return ok(text);
  const sources = text.split(',').map((source) => source.trim());
  if (sources.length > MAX_SOURCES) {
    return err({
      text: `--from accepts at most ${MAX_SOURCES} addresses.`,
      next: 'Combine them into networks, such as 10.1.0.0/16.',
    });
  }
  const invalid = sources.find((source) => !isAddressOrNetwork(source));
  if (invalid === undefined) return ok(sources.join(','));
  return err({
    text: `${JSON.stringify(invalid)} is not an IP address or a network. The host bits of a network must be zero.`,
    next: 'Use, for example, --from 10.0.0.5,10.1.0.0/16, or --from any to remove the restriction.',
  });
}

/** sshd refuses the key altogether if a network has host bits set, as in 10.0.0.5/24. */
function isAddressOrNetwork(text: string): boolean {
  const [, address = '', prefix] = /^([\d.]+|[\da-f:]+)(?:\/(0|[1-9]\d{0,2}))?$/i.exec(text) ?? [];
  if (isIP(address) === 0) return false;
  if (prefix === undefined) return true;
  const bits = toBits(address);
  return Number(prefix) <= bits.length && !bits.includes('1', Number(prefix));
}

function toBits(address: string): string {
  const join = (parts: string, separator: string, radix: number, width: number): string =>
    parts
      .split(separator)
      .map((part) => (part === '' ? '' : Number.parseInt(part, radix).toString(2).padStart(width, '0')))
      .join('');
  if (isIP(address) === 4) return join(address, '.', 10, 8);
  const [head = '', tail = ''] = address.split('::').map((half) => join(half, ':', 16, 16));
  return head + tail.padStart(128 - head.length, '0');
}

/** In `shell` mode, the configured user is a general-purpose account, so a migration gets a new one. */
export function chooseUser(options: AccessOptions, cluster: ClusterConfig | null): Result<string, Hint> {
  if (options.user !== null) return ok(options.user);
  if (cluster === null || cluster.ssh.access === 'shell') return ok(DEFAULT_USER);
  const users = new Set(cluster.members.map((member) => findLoginUser({ member, ssh: cluster.ssh })));
  const [user = null] = users;
  if (user === null || users.size > 1) {
    return err({
      text: `The configuration of ${cluster.name} does not name one user for all members.`,
      next: `Name the user for this member, for example: --user ${DEFAULT_USER}`,
    });
  }
  return isUsableName(user) ? ok(user) : err(MEMBER_SETUP_ERRORS.invalidUser(user, DEFAULT_USER));
}

export function chooseAccess(options: AccessOptions, cluster: ClusterConfig | null): Result<InstalledAccess, Hint> {
  if (options.access !== null) return ok(options.access);
  if (cluster === null) return ok('read-only');
  if (cluster.ssh.access !== 'shell') return ok(cluster.ssh.access);
  return err({
    text: `${cluster.name} uses ssh.access: shell, which installs nothing on the members.`,
    next: 'To migrate it, add --access read-only or --access restricted.',
  });
}

/** A restricted key keeps its groups unless an option replaces them, because the configuration does not list them. */
export function choosePolicy(
  options: AccessOptions,
  access: InstalledAccess,
): Pick<InstallSettings, 'groups' | 'policy'> {
  return {
    groups: access === 'read-only' ? [] : (options.groups ?? DEFAULT_GROUPS),
    policy: options.access === null && access === 'restricted' ? 'keep' : 'replace',
  };
}

/** Lists the settings that the cluster needs in order to use this account and does not have yet, as `KEY: VALUE`. */
export function listConfigChanges(cluster: ClusterConfig, user: string, access: InstalledAccess): readonly string[] {
  const isUserConfigured = cluster.members.some((member) => findLoginUser({ member, ssh: cluster.ssh }) === user);
  return [
    ...(cluster.ssh.access === access ? [] : [`ssh.access: ${access}`]),
    ...(isUserConfigured ? [] : [`ssh.user: ${user}`]),
  ];
}
