/**
 * Decides whose configuration and data a shell command uses. On a host with a service, a command that names no data
 * directory gets the service's or fails. It never falls back to the user's own, which may hold an old database.
 */
import { join, resolve } from 'node:path';
import type { Problem } from '../domain/common/problem.ts';
import { err, ok, type Result } from '../domain/common/result.ts';
import { findMisencodedLine } from '../domain/common/text-file.ts';
import type { Hint } from '../text/hint.ts';
import { parseEnvFile } from './env-file.ts';
import type { Owner } from './files.ts';
import type { LoadOptions } from './load.ts';
import { LOCATION_ERRORS } from './messages/locations.ts';
import { expandPath } from './paths.ts';
import { toHint } from './problem.ts';
import { findSystemService, type Host, nodeHost, type ServiceEnvironment } from './system-service.ts';
import { type Environment, normalizeValue } from './variables.ts';

/**
 * - `config`: only the configuration.
 * - `directory`: also the data directory, which need not exist yet.
 * - `database`: also the database in it.
 * - `own`: the user's own files, for the simulator.
 * - `start`: the same, but on a host with a service the data directory must be named.
 */
export type Need = 'config' | 'directory' | 'database' | 'own' | 'start';

export interface LocationRequest {
  readonly need: Need;
  readonly cwd: string;
  /** The values of `--config` and `--data`. */
  readonly config?: string | undefined;
  readonly data?: string | undefined;
  /** Defaults to `process.env`. */
  readonly env?: Environment;
}

export interface Locations {
  readonly sources: Pick<LoadOptions, 'cwd' | 'env' | 'clustersPath' | 'dataDir'>;
  /** The service's user if these are the service's files, and otherwise null. */
  readonly serviceOwner: Owner | null;
}

interface ServicePaths {
  readonly clustersPath: string;
  readonly dataDir: string;
}

/** The working directory of a systemd service. */
const SERVICE_CWD = '/';

export function selectLocations(request: LocationRequest, host: Host = nodeHost): Result<Locations, Problem> {
  const { need, cwd, config, data, env = process.env } = request;
  const own = ok({ sources: { cwd, env, clustersPath: config, dataDir: data }, serviceOwner: null });
  if (need === 'own' || data !== undefined || normalizeValue(env['LOCKSTEP_DATA']) !== '') return own;
  const service = findSystemService(host);
  if (service === null) return own;
  if (need === 'start') return refuse(LOCATION_ERRORS.secondService());
  if (need !== 'config' && service.isInContainer) return refuse(LOCATION_ERRORS.inContainer());

  const namedConfig = findNamedConfig(config, env);
  if (service.env === null) {
    return need === 'config' && namedConfig !== undefined ? own : refuse(LOCATION_ERRORS.denied());
  }
  const paths = resolveServicePaths(service.env);
  if (!paths.ok) return refuse(paths.error);
  const { clustersPath } = paths.value;
  if (namedConfig !== undefined && resolve(cwd, namedConfig) !== clustersPath) {
    return need === 'config' ? own : refuse(LOCATION_ERRORS.otherConfig(namedConfig, clustersPath));
  }
  const problem = need === 'config' ? null : findDataProblem(host, request, paths.value);
  if (problem !== null) return refuse(problem);
  const serviceEnv = { ...service.env, LOCKSTEP_LOG_LEVEL: env['LOCKSTEP_LOG_LEVEL'] };
  return ok({ sources: { cwd: SERVICE_CWD, env: serviceEnv, ...paths.value }, serviceOwner: service.owner });
}

/** Returns the value of `--config`, or else of LOCKSTEP_CONFIG in the environment. */
export function findNamedConfig(config: string | undefined, env: Environment = process.env): string | undefined {
  return config ?? (normalizeValue(env['LOCKSTEP_CONFIG']) || undefined);
}

/** Returns this process's environment with the extra CA certificates of `sources`, or null if it has them already. */
export function addExtraCertificates({ env }: Locations['sources']): Environment | null {
  const file = env?.['NODE_EXTRA_CA_CERTS'];
  if (file === undefined || file === process.env['NODE_EXTRA_CA_CERTS']) return null;
  return { ...process.env, NODE_EXTRA_CA_CERTS: file };
}

function refuse(hint: Hint): Result<never, Problem> {
  return err({ code: 'bad-argument', ...hint });
}

function resolveServicePaths({ HOME, LOCKSTEP_CONFIG, LOCKSTEP_DATA }: ServiceEnvironment): Result<ServicePaths, Hint> {
  const clustersPath = expandPath(LOCKSTEP_CONFIG, SERVICE_CWD, HOME);
  if (!clustersPath.ok) return err(LOCATION_ERRORS.invalidPath('LOCKSTEP_CONFIG', clustersPath.error));
  const dataDir = expandPath(LOCKSTEP_DATA, SERVICE_CWD, HOME);
  if (!dataDir.ok) return err(LOCATION_ERRORS.invalidPath('LOCKSTEP_DATA', dataDir.error));
  return ok({ clustersPath: clustersPath.value, dataDir: dataDir.value });
}

function findDataProblem(host: Host, { need, cwd }: LocationRequest, { dataDir }: ServicePaths): Hint | null {
  if (host.isDenied(dataDir)) return LOCATION_ERRORS.denied();
  // Such a file is either left over from a trial or belongs to a second installation, and only the user knows which.
  const file = host.files.read(join(cwd, '.env'));
  const text = file.kind === 'text' ? file.text : '';
  const local = parseEnvFile('.env', text);
  // A file without the variable may belong to another program, so its errors do not count.
  const maySetDataDir = text.includes('LOCKSTEP_DATA') || findMisencodedLine(text) !== null;
  const [malformed] = maySetDataDir ? local.problems : [];
  if (malformed !== undefined) return toHint(malformed);
  const localDataDir = normalizeValue(local.values.get('LOCKSTEP_DATA'));
  if (localDataDir !== '' && resolve(cwd, localDataDir) !== dataDir) {
    return LOCATION_ERRORS.twoDataDirs(localDataDir, dataDir);
  }
  const hasDatabase = host.files.inspect(join(dataDir, 'lockstep.db')).kind !== 'missing';
  return need === 'database' && !hasDatabase ? LOCATION_ERRORS.noDatabase(dataDir) : null;
}
