/** `lockstep service-setup`: prints the script that installs the service from the user's own configuration and data. */
import { existsSync, readFileSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { getDataFiles } from '../../adapters/sqlite/data-files.ts';
import { getDefaultClustersPath } from '../../config/clusters-path.ts';
import { readAccounts } from '../../config/files.ts';
import type { Config } from '../../config/load.ts';
import { findSudoUser } from '../../config/login.ts';
import { getDefaultDataDir } from '../../config/paths.ts';
import { listVariableOrigins, readAssignment, type VariableOrigin } from '../../config/variable-origins.ts';
import { editYaml } from '../../config/yaml-edit.ts';
import { err, ok, type Result } from '../../domain/common/result.ts';
import { decodeText } from '../../domain/common/text-file.ts';
import { CONFIG_ERRORS } from '../../messages/cli/init.ts';
import { formatShellUsage } from '../../messages/cli/manual.ts';
import { formatNothingInstalled, SERVICE_SETUP_ERRORS } from '../../messages/cli/service-setup.ts';
import type { Hint } from '../../text/hint.ts';
import { findInstallation, readVersion } from '../shared/installation.ts';
import { parseOptionsOnly } from '../shared/options.ts';
import { buildRootScript, formatShellFunction } from '../shared/root-script.ts';
import { defaultsToService, openDataDir, readConfigured } from '../shared/setup.ts';
import { formatCommandLine } from '../shared/shell-hints.ts';
import { printStderr, reportUsageError } from '../shared/usage-error.ts';
import { findSshProblem, listSshFiles } from './ssh-files.ts';

const OPTION_TYPES = { 'no-start': 'boolean', config: 'string', data: 'string' } as const;

/** Standard output gets only the script, and nothing after an error, because it is usually piped into a root shell. */
export async function serviceSetupCommand(args: readonly string[]): Promise<number> {
  const parsed = parseOptionsOnly(args, OPTION_TYPES, formatShellUsage('service-setup'));
  if (!parsed.ok) return reportUsageError(parsed.error);
  const { config, data } = parsed.value;
  const defaultPath = getDefaultClustersPath(process.cwd());
  if (!defaultPath.ok) return reportUsageError(defaultPath.error);
  // Once the service exists, the script is still good for its unit.
  const isServiceOnly = config === undefined && !existsSync(defaultPath.value) && defaultsToService({});
  const opened = isServiceOnly ? openDataDir(data, 'own') : readConfigured({ config, data }, 'own');
  if (!opened.ok) return opened.exitCode;
  const own = opened.setup.config;
  const problem = (data === undefined ? findHiddenHistory(own) : null) ?? (await findSshProblem(own.clusters));
  if (problem !== null) return reportUsageError(problem);
  const script = buildScript(own, parsed.value['no-start'] ? 'no' : 'yes');
  if (!script.ok) return reportUsageError(script.error);
  process.stdout.write(script.value);
  if (process.stdout.isTTY) printStderr(formatNothingInstalled(formatCommandLine('service-setup', args)));
  return 0;
}

/** With sudo, the data directory is root's, and the history of the user's own bot would be left behind. */
function findHiddenHistory({ dataDir }: Config): Hint | null {
  const home = readAccounts().find(({ name }) => name === findSudoUser())?.home;
  if (home === undefined || process.getuid?.() !== 0 || existsSync(getDataFiles(dataDir).database)) return null;
  const hidden = getDefaultDataDir(undefined, home);
  return existsSync(getDataFiles(hidden).database) ? SERVICE_SETUP_ERRORS.hiddenHistory(hidden) : null;
}

function buildScript({ clusters, clustersPath, dataDir }: Config, start: 'yes' | 'no'): Result<string, Hint> {
  const { files, edits } = listSshFiles(clusters);
  const text = clustersPath === null ? '' : editYaml(decodeText(readFileSync(clustersPath)), edits)?.text;
  if (text === undefined) return err(CONFIG_ERRORS.notEditable(clustersPath ?? ''));
  const envFile = resolve('.env');
  // Without a clusters.yaml beside it, a .env may be that of any other program.
  const isOwnEnv = clustersPath !== null || existsSync('clusters.yaml.moved-to-service');
  const origins = isOwnEnv ? listVariableOrigins(envFile) : ok([]);
  if (!origins.ok) return origins;
  const exported = origins.value.find(isExportedSecret);
  if (exported !== undefined) return err(SERVICE_SETUP_ERRORS.exportedSecret(exported.name));
  const copyCommands = files.map(({ source, name, isPrivate }) => [
    'copy_file',
    source,
    name,
    ...(isPrivate ? ['lockstep:lockstep', '600'] : ['root:lockstep', '640']),
  ]);
  const keys = files.filter(({ isPrivate }) => isPrivate);
  const removeKeyCommands = keys.map(({ source, name }) => ['remove_key', source, name]);
  const removeVariableCommands = origins.value
    .filter(({ name }) => readAssignment(envFile, name).value !== '')
    .map(({ name }) => ['remove_variable', name]);
  const { database, head, lostHead, archives, exports } = getDataFiles(dataDir);
  const version = readVersion();
  const variables = {
    VERSION: version,
    START: start,
    OWN_CONFIG: clustersPath ?? '',
    KEY_NAMES: keys.map(({ name }) => name).join(' '),
    OWN_ENV: envFile,
    OWN_DATA: dataDir,
    DATA_FILES: [archives, exports, head, lostHead, `${database}-wal`, database]
      .map((path) => basename(path))
      .join(' '),
    NODE: process.execPath,
    ENV_READER: new URL('../../config/variable-origins.js', import.meta.url).href,
    CLUSTERS: text.replace(/\n+$/, ''),
    UNIT: readDeployFile('lockstep.service'),
    SYSUSERS: readDeployFile('lockstep.sysusers'),
    TMPFILES: readDeployFile('lockstep.tmpfiles'),
  };
  const functions =
    formatShellFunction('install_ssh_files', copyCommands) +
    formatShellFunction('install_variables', origins.value.map(toCopyCommand)) +
    formatShellFunction('remove_keys', removeKeyCommands) +
    formatShellFunction('remove_variables', removeVariableCommands);
  const source = new URL('install.sh', import.meta.url);
  return ok(buildRootScript({ command: 'service-setup', version, variables, source, functions }));
}

/** The script reads each secret from its file, which such a one does not have. A proxy's URL may contain a password. */
function isExportedSecret(origin: VariableOrigin): boolean {
  return origin.kind === 'environment' && (origin.isSecret || origin.value.includes('@'));
}

function toCopyCommand(origin: VariableOrigin): readonly string[] {
  const command = [origin.isSecret ? 'copy_secret' : 'copy_variable', origin.name];
  if (origin.kind === 'env-file') return command;
  return [...command, origin.kind === 'environment' ? origin.value : origin.path];
}

function readDeployFile(name: string): string {
  return decodeText(readFileSync(join(findInstallation()?.folder ?? '', 'deploy', name))).trimEnd();
}
