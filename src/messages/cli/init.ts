/** Text of `lockstep init` and `lockstep update-program`. */
import { groupBy } from '../../domain/common/group-by.ts';
import { ROOT_GROUPS, type StepGroup } from '../../domain/plan/step-groups.ts';
import { inflect, listAll, plural } from '../../text/grammar.ts';
import type { Hint } from '../../text/hint.ts';
import { PROGRAM_PATH } from '../../text/member-program.ts';

interface HostKeyLine {
  readonly label: string;
  readonly address: string;
  readonly type: string;
  readonly fingerprint: string;
  readonly isNew: boolean;
}

export const HOST_KEY_MESSAGES = {
  line: ({ label, address, type, fingerprint, isNew }: HostKeyLine) =>
    `  ${label}${label.split(' ').at(-1) === address ? '' : ` (${address})`}: ${type} ${fingerprint} ${isNew ? '(NEW)' : '(in known_hosts)'}`,
  /** `sshCommand` is null if the user declined the key. */
  untrusted: (label: string, sshCommand: string | null): Hint =>
    sshCommand === null
      ? {
          text: `The host key of ${label} was not trusted.`,
          next: 'Verify the fingerprint and run the same command again.',
        }
      : {
          text: `The host key of ${label} is not in your known_hosts, and there is no terminal to confirm it.`,
          next: `Verify and accept it with "${sshCommand}", or add --accept-new-host-keys to trust it without verification.`,
        },
  /** `path` is Lockstep's known_hosts file, or null for the administrator's. */
  rejected: (label: string, keyName: string, fingerprint: string, path: string | null): Hint => ({
    text: `The host key of ${label} (${fingerprint}) has changed or is revoked, according to ${path ?? 'your known_hosts'}. The connection may be intercepted.`,
    next: `If the host was reinstalled, remove the old key: ssh-keygen -R '${keyName}'${path === null ? '' : ` -f '${path}'`}`,
  }),
} as const;

export const LOGIN_MESSAGES = {
  unreachable: (label: string, error: string, sshCommand: string): Hint => ({
    text: `Cannot connect to ${label}: ${error}`,
    next: sshCommand,
  }),
  loginFailed: (label: string, error: string, sshCommand: string): Hint => ({
    text: `Cannot log in to ${label}: ${error}`,
    next: `If your login there has another name, add --login USER. If you used sudo, leave it out, because it hides your SSH keys. Otherwise, check why this fails: ${sshCommand}`,
  }),
  jumpFailed: (label: string, error: string, sshCommand: string): Hint => ({
    text: `Cannot log in to ${label}: ${error}`,
    next: `If your login there has another name, add --jump USER@HOST. Otherwise, check why this fails: ${sshCommand}`,
  }),
  sshFailed: (error: string): Hint => ({
    text: `This command logs in with the OpenSSH client, which failed: ${error}`,
    next: 'Check that it is installed and accepts your configuration: ssh -G MEMBER',
  }),
} as const;

export const DISCOVERY_MESSAGES = {
  found: (names: readonly string[], source: 'live' | 'disk') =>
    `Found ${plural(names.length, 'member')}${source === 'disk' ? " in the files on disk, because the cluster's database does not respond" : ''}: ${names.join(', ')}`,
  noMemberList: (label: string, errors: readonly string[]): Hint => ({
    text: `Cannot read the complete member list on ${label}, from the daemon or from its database.${errors.length === 0 ? '' : ` Errors: ${errors.join('; ')}`}`,
    next: 'Name another member, or write clusters.yaml yourself (see docs/configuration.md).',
  }),
  noValidHost: (name: string): Hint => ({
    text: `Neither the name nor the cluster address of ${name} is a valid host.`,
    next: 'Add the member to clusters.yaml with its host, and run the same command again.',
  }),
  otherHost: (name: string, host: string): Hint => ({
    text: `The host ${host} does not have the cluster certificate and address of the member ${name}, so it may be another machine.`,
    next: `Check the host of ${name} in clusters.yaml, and run the same command again.`,
  }),
} as const;

export const SUDO_MESSAGES = {
  repeating: () =>
    "The configuration belongs to this host's service, so this continues with sudo. SSH still runs as you.",
  failed: (error: string): Hint => ({
    text: `Cannot start sudo: ${error}`,
    next: 'Run this command as root, or name a configuration of your own with --config.',
  }),
} as const;

export const TARGET_ERRORS = {
  memberRequired: (): Hint => ({
    text: '"init" requires one member, written as you would for ssh. It finds the others.',
    next: 'lockstep init USER@MEMBER',
  }),
  clusterRequired: (names: readonly string[]): Hint => ({
    text: `Name the cluster. The configuration has ${listAll(names)}.`,
    next: `Add --name ${names[0] ?? 'CLUSTER'}`,
  }),
  /** `name` is the configured cluster that was named. */
  unknownHost: (path: string, host: string, name: string | null): Hint => ({
    text: `${host} is not the host of a member of ${name ?? 'any cluster'} in ${path}.`,
    next: `To add a cluster, give it a new name with --name. To change ${name ?? 'a configured one'}, leave out the member.`,
  }),
  duplicate: (path: string, name: string): Hint => ({
    text: `${path} already has this cluster, under the name ${name}. Nothing was changed.`,
    next: `To change it, run: lockstep init --name ${name}`,
  }),
} as const;

export const CONFIG_ERRORS = {
  invalid: (path: string, { text, next }: Hint): Hint => ({
    text: `${path} would be invalid with these settings: ${text}`,
    next,
  }),
  notEditable: (path: string): Hint => ({
    text: `Cannot change ${path} without changing its other values, because of how its YAML is nested.`,
    next: "Write the cluster's entry without anchors and merge keys, and run the same command again.",
  }),
  changedMeanwhile: (path: string): Hint => ({
    text: `${path} was edited while "init" was running, so it was not replaced.`,
    next: 'Run the same command again.',
  }),
} as const;

interface FailedLogin {
  readonly cluster: string;
  readonly error: string;
  /** The jump hosts as `ssh.jump` lists them. */
  readonly jump: string | null;
  readonly publicKey: string;
}

export const SERVICE_ROUTE_ERRORS = {
  unsupported: (setting: string): Hint => ({
    text: `Your SSH configuration reaches this cluster with ${setting}, which the service does not have. Nothing was changed.`,
    next: 'Name one route to all members with --jump USER@HOST, or add the cluster by hand (see "Jump hosts" in docs/deployment.md).',
  }),
  loginFailed: ({ cluster, error, jump, publicKey }: FailedLogin): Hint => ({
    text: `The service could not log in to any member, so ${cluster} was not added to it: ${error}`,
    next:
      jump === null
        ? 'Fix the cause, and run the same command again.'
        : `Add this line to ~/.ssh/authorized_keys of ${listAll(jump.split(','))}, and run the same command again: restrict,port-forwarding,command="false" ${publicKey}`,
  }),
} as const;

interface PlanSummary {
  readonly name: string;
  readonly newFiles: readonly string[];
  readonly policies: readonly PlannedPolicy[];
  readonly user: string;
}

interface PlannedPolicy {
  readonly member: string;
  /** The step groups that the member allows, or null if it is not set up yet. */
  readonly before: readonly StepGroup[] | null;
  readonly after: readonly StepGroup[];
}

function formatAccess(groups: readonly StepGroup[]): string {
  if (groups.length === 0) return 'read-only';
  return `restricted to the step ${inflect(groups.length, 'group', 'groups')} ${listAll(groups)}`;
}

function formatAccessChange({ before, after }: PlannedPolicy): string {
  if (before === null) return `${formatAccess(after)}.`;
  if (before.join() === after.join()) return `${formatAccess(after)}, as before.`;
  return `${formatAccess(after)}. It was ${formatAccess(before)}.`;
}

function formatPlannedAccess(policies: readonly PlannedPolicy[]): readonly string[] {
  const lines = groupBy(policies, formatAccessChange).flatMap((same) =>
    same
      .slice(0, 1)
      .map((first) => `  Access on ${listAll(same.map(({ member }) => member))}: ${formatAccessChange(first)}`),
  );
  const root = ROOT_GROUPS.filter((group) => policies.some(({ after }) => after.includes(group)));
  if (root.length === 0) return lines;
  return [...lines, `  With ${listAll(root)}, Lockstep's key equals root access on the members.`];
}

export const INIT_MESSAGES = {
  plan: ({ name, newFiles, policies, user }: PlanSummary): readonly string[] => [
    `Plan for the cluster "${name}", which is not changed or restarted:`,
    `  On ${listAll(policies.map(({ member }) => member))}, set up the user ${user}, whose key and sudo rule allow only ${PROGRAM_PATH}.`,
    ...formatPlannedAccess(policies),
    ...(newFiles.length === 0 ? [] : [`  Create ${listAll(newFiles)} on this host.`]),
  ],
  configChange: (path: string, verb: 'Create' | 'Change', diff: readonly string[]): readonly string[] =>
    diff.length === 0 ? [`  Keep ${path} as it is.`] : [`  ${verb} ${path}:`, ...diff.map((line) => `    ${line}`)],
  confirmChange: () => 'Apply this now? (yes or no)',
  dryRun: () => 'This was a dry run. Nothing was changed.',
  setUpYourself: (command: string): readonly string[] => [
    'The members were not changed. Run this for each of them, and then "lockstep doctor":',
    `  ${command} | ssh ADMIN@HOST sudo sh`,
  ],
  notReloaded: () => 'Found no running service with this file, so none was reloaded.',
  running: (command: string) => `$ ${command}`,
  proxyNote: () =>
    'Note: Lockstep passes the jump host or proxy with your own SSH settings and keys. A service needs its own (see docs/deployment.md).',
  installService: (command: string) => `To monitor it, install the service: ${command} | sudo sh`,
  incomplete: (failed: number, total: number, command: string) =>
    `${total - failed} of ${plural(total, 'member')} ${inflect(total - failed, 'is', 'are')} set up. To finish, fix the errors above and run again: ${command}`,
} as const;

export const UPDATE_MESSAGES = {
  cluster: (name: string, count: number) => `${name}: connecting to ${plural(count, 'member')}`,
  noProgram: (name: string) => `${name}: nothing to update, because shell access installs no program`,
  summary: (total: number, failed: number, command: string) =>
    failed === 0
      ? `The program is up to date on ${total === 1 ? 'the member' : `all ${total} members`}.`
      : `The program is up to date on ${total - failed} of ${plural(total, 'member')}. To finish, fix the errors above and run again: ${command}`,
} as const;

export const CONFIG_COMMENTS = {
  heading:
    'Run "lockstep init" again to change the channel, the people or the access. docs/configuration.md covers the other settings.',
  sshConfig: 'Written by "lockstep init": the routes to members that your own OpenSSH configuration does not have.',
} as const;
