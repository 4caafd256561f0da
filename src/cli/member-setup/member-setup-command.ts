/** `lockstep member-setup`: prints the script that installs, updates or removes Lockstep's access to a member. */
import { err, ok, type Result } from '../../domain/common/result.ts';
import type { ClusterConfig } from '../../domain/observation/cluster-config.ts';
import { formatShellUsage } from '../../messages/cli/manual.ts';
import { formatConfigChangeNote, MEMBER_SETUP_ERRORS } from '../../messages/cli/member-setup.ts';
import type { Hint } from '../../text/hint.ts';
import { readVersion } from '../shared/installation.ts';
import { derivePublicKeys, readPublicKeys } from './public-keys.ts';
import { buildSetupScript, type InstallSettings, type SetupSettings } from './script.ts';
import {
  ACCESS_OPTION_TYPES,
  type AccessOptions,
  chooseAccess,
  choosePolicy,
  chooseUser,
  listConfigChanges,
  parseAccessOptions,
} from './settings.ts';
import { parseOptions } from '../shared/options.ts';
import { readConfigured, selectCluster } from '../shared/setup.ts';
import { printStderr, reportUsageError } from '../shared/usage-error.ts';

const OPTION_TYPES = {
  ...ACCESS_OPTION_TYPES,
  'public-key': 'string',
  remove: 'boolean',
  'program-only': 'boolean',
  config: 'string',
} as const;

/** Standard output gets only the script, and nothing after an error, because it is usually piped into a root shell. */
export async function memberSetupCommand(args: readonly string[]): Promise<number> {
  const usage = formatShellUsage('member-setup');
  const parsed = parseOptions(args, OPTION_TYPES, usage);
  if (!parsed.ok) return reportUsageError(parsed.error);
  const { values, rest } = parsed.value;
  if (values['program-only']) {
    if (args.length > 1) {
      return reportUsageError({
        text: '--program-only prints the same script for every member of every cluster, so it takes no other argument.',
        next: 'lockstep member-setup --program-only',
      });
    }
    return printScript({ action: 'update' }, args);
  }
  if (rest.length > 1) {
    return reportUsageError({ text: '"member-setup" takes at most one cluster name.', next: usage });
  }
  const installOption = (['access', 'allow', 'from', 'public-key'] as const).find((key) => values[key] !== undefined);
  if (values.remove && installOption !== undefined) {
    return reportUsageError({
      text: `--remove removes all of Lockstep's access, so it cannot be combined with --${installOption}.`,
      next: `Leave out either --remove or --${installOption}.`,
    });
  }
  const options = parseAccessOptions(values);
  if (!options.ok) return reportUsageError(options.error);

  let cluster: ClusterConfig | null = null;
  const needsKeyFromConfig = !values.remove && values['public-key'] === undefined;
  if (needsKeyFromConfig || rest.length > 0 || values.config !== undefined) {
    const opened = readConfigured({ config: values.config, ignoreWarningsFor: '.ssh.knownHosts' });
    if (!opened.ok) return opened.exitCode;
    const selected = chooseCluster(opened.setup.config.clusters, rest[0]);
    if (!selected.ok) return reportUsageError(selected.error);
    cluster = selected.value;
  }

  const user = chooseUser(options.value, cluster);
  if (!user.ok) return reportUsageError(user.error);
  const settings = values.remove
    ? ok({ action: 'remove', user: user.value } as const)
    : buildInstallSettings(options.value, user.value, cluster, values['public-key']);
  if (!settings.ok) return reportUsageError(settings.error);
  if (cluster !== null && settings.value.action === 'install') printConfigChanges(cluster, settings.value);
  return printScript(settings.value, args);
}

function printScript(settings: SetupSettings, args: readonly string[]): number {
  process.stdout.write(buildSetupScript(settings, readVersion()));
  if (process.stdout.isTTY) {
    printStderr(
      `Nothing was installed. To run this script on a member: ${['lockstep member-setup', ...args].join(' ')} | ssh ADMIN@HOST sudo sh`,
    );
  }
  return 0;
}

function chooseCluster(clusters: readonly ClusterConfig[], name: string | undefined): Result<ClusterConfig, Hint> {
  if (name !== undefined) return selectCluster(clusters, name, (other) => `lockstep member-setup ${other}`);
  const [only, second] = clusters;
  if (only !== undefined && second === undefined) return ok(only);
  return err(MEMBER_SETUP_ERRORS.clusterRequired(clusters.map((each) => each.name)));
}

function buildInstallSettings(
  options: AccessOptions,
  user: string,
  cluster: ClusterConfig | null,
  publicKeyFile: string | undefined,
): Result<InstallSettings, Hint> {
  const access = chooseAccess(options, cluster);
  if (!access.ok) return access;
  const keys = readKeys(cluster?.ssh.keyPath ?? null, publicKeyFile);
  if (!keys.ok) return keys;
  return ok({
    action: 'install',
    user,
    keys: keys.value,
    otherKeys: publicKeyFile === undefined ? 'keep' : 'remove',
    from: options.from,
    ...choosePolicy(options, access.value),
    // The file may also list the keys of other installations.
    ...(publicKeyFile !== undefined && options.access === null && { policy: 'keep' }),
  });
}

function readKeys(privateKeyFile: string | null, publicKeyFile: string | undefined): Result<readonly string[], Hint> {
  if (publicKeyFile !== undefined) return readPublicKeys(publicKeyFile);
  return privateKeyFile === null ? err(MEMBER_SETUP_ERRORS.noKeyConfigured()) : derivePublicKeys(privateKeyFile);
}

function printConfigChanges(cluster: ClusterConfig, { user, groups }: InstallSettings): void {
  const changes = listConfigChanges(cluster, user, groups.length === 0 ? 'read-only' : 'restricted');
  if (changes.length > 0) printStderr(formatConfigChangeNote(cluster.name, changes));
}
