/** Finds, reads and replaces the clusters.yaml that `lockstep init` works on. */
import { existsSync, readFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { resolve } from 'node:path';
import { getDefaultClustersPath } from '../../config/clusters-path.ts';
import { nodeFiles, type Owner } from '../../config/files.ts';
import { CONFIG_FILE_ERRORS } from '../../config/messages/files.ts';
import { type ClustersResult, readClusters } from '../../config/read-clusters.ts';
import { createYaml, type EditedYaml, editYaml, type YamlEdit } from '../../config/yaml-edit.ts';
import { err, ok, type Result } from '../../domain/common/result.ts';
import { decodeText } from '../../domain/common/text-file.ts';
import type { ClusterConfig } from '../../domain/observation/cluster-config.ts';
import { CONFIG_COMMENTS, CONFIG_ERRORS } from '../../messages/cli/init.ts';
import type { Hint } from '../../text/hint.ts';
import { locate, openWithoutClusters, readConfigured, selectCluster } from '../shared/setup.ts';
import { reportUsageError } from '../shared/usage-error.ts';
import { createFile, findWriteProblem, replaceFile } from './local-files.ts';
import { usesServiceConfig } from './sudo.ts';

export interface ConfigFile {
  readonly path: string;
  /** The user of the host's service, if this is its file. */
  readonly serviceOwner: Owner | null;
  /** Null if the file does not exist yet. */
  readonly existing: ExistingConfig | null;
}

interface ExistingConfig {
  readonly bytes: Buffer;
  readonly text: string;
  readonly clusters: readonly ClusterConfig[];
  readonly dataDir: string;
}

/** Prints any error, and then returns the exit code. */
export function openConfigFile(config: string | undefined): Result<ConfigFile, number> {
  const path = findPath(config);
  if (!path.ok) return err(reportUsageError(path.error));
  const located = locate({ config: path.value }, 'config');
  const serviceOwner = located.ok ? located.value.serviceOwner : null;
  if (!existsSync(path.value)) {
    // A wrong token must be reported before the members are set up.
    const tokens = openWithoutClusters(undefined);
    return tokens.ok ? ok({ path: path.value, serviceOwner, existing: null }) : err(tokens.exitCode);
  }
  const opened = readConfigured({ config: path.value, selectWarnings: () => [] });
  if (!opened.ok) return err(opened.exitCode);
  const bytes = readFileSync(path.value);
  const { clusters, dataDir } = opened.setup.config;
  return ok({ path: path.value, serviceOwner, existing: { bytes, text: decodeText(bytes), clusters, dataDir } });
}

function findPath(config: string | undefined): Result<string, Parameters<typeof reportUsageError>[0]> {
  if (config !== undefined) return ok(resolve(config));
  if (!usesServiceConfig(config)) return getDefaultClustersPath(process.cwd());
  const located = locate({}, 'config');
  return located.ok ? ok(resolve(located.value.sources.clustersPath ?? '')) : located;
}

/** Returns the file's new text without writing it. Fails if that would be invalid, or could not be written. */
export function editConfig(file: ConfigFile, edits: readonly YamlEdit[]): Result<EditedYaml, Hint> {
  const edited =
    file.existing === null ? createYaml(CONFIG_COMMENTS.heading, edits) : editYaml(file.existing.text, edits);
  if (edited === null) return err(CONFIG_ERRORS.notEditable(file.path));
  const problem =
    edited.diff.length === 0 ? null : (findTextProblem(file.path, edited.text) ?? findWriteProblem(file.path));
  return problem === null ? ok(edited) : err(problem);
}

/** The SSH settings are skipped, because a new cluster's files do not exist yet. */
function findTextProblem(path: string, text: string): Hint | null {
  // Other encodings are accepted in comments, but such a comment would not survive.
  if (text.includes('\ufffd')) return CONFIG_FILE_ERRORS.encoding(path);
  const { problems } = parseClusters(path, text);
  const error = problems.find(({ severity, where }) => severity === 'error' && !where.includes('.ssh.'));
  return error === undefined ? null : CONFIG_ERRORS.invalid(path, error);
}

/** Reads a cluster from the new text of the file, once the files that it names exist. */
export function readNewCluster(path: string, text: string, name: string): Result<ClusterConfig, Hint> {
  const { clusters, problems } = parseClusters(path, text);
  const error = problems.find(({ severity }) => severity === 'error');
  if (error !== undefined) return err(CONFIG_ERRORS.invalid(path, error));
  return selectCluster(clusters, name, (other) => `lockstep init --name ${other}`);
}

function parseClusters(path: string, text: string): ClustersResult {
  return readClusters({ file: path, path }, text, { files: nodeFiles, home: homedir(), agentSocket: null });
}

export function writeConfigFile({ path, existing }: ConfigFile, text: string): Result<null, Hint> {
  if (existing === null) return createFile(path, text, 0o644);
  if (!readFileSync(path).equals(existing.bytes)) return err(CONFIG_ERRORS.changedMeanwhile(path));
  return replaceFile(path, existing.bytes.includes('\r\n') ? text.replaceAll('\n', '\r\n') : text);
}
