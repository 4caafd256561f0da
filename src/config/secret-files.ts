/**
 * Reads secrets from files, as Docker and Kubernetes provide them: `SLACK_BOT_TOKEN_FILE` names a file that contains
 * the value of `SLACK_BOT_TOKEN`. A systemd credential needs no variable and is found by the secret's name
 * (`LoadCredential=` in systemd.exec(5)).
 */
import { join } from 'node:path';
import { findMisencodedLine } from '../domain/common/text-file.ts';
import type { Hint } from '../text/hint.ts';
import type { ConfigFiles } from './files.ts';
import { CONFIG_FILE_ERRORS } from './messages/files.ts';
import { expandPath } from './paths.ts';
import type { ConfigProblem } from './problem.ts';
import type { Environment, EnvSource, Variable, VariableName, Variables } from './variables.ts';

export const SECRETS = [
  'SLACK_BOT_TOKEN',
  'SLACK_APP_TOKEN',
  'SLACK_SIGNING_SECRET',
  'DISCORD_BOT_TOKEN',
  'LOCKSTEP_WEBHOOK_URL',
  'LOCKSTEP_HEARTBEAT_URL',
] as const;
const SUFFIX = '_FILE';

export const FILE_VARIABLES: readonly string[] = SECRETS.map((name) => `${name}${SUFFIX}`);

interface SecretSources {
  readonly environment: Environment;
  readonly source: EnvSource;
  readonly files: ConfigFiles;
  readonly cwd: string;
  readonly home: string;
}

/** Returns `variables` plus the secrets read from `*_FILE` paths and systemd credentials. */
export function withSecretFiles(variables: Variables, sources: SecretSources, problems: ConfigProblem[]): Variables {
  const merged = new Map<VariableName, Variable>(variables);
  for (const name of SECRETS) {
    const fileVariable = findFileVariable(`${name}${SUFFIX}`, sources);
    const credential = readSystemdCredential(name, sources, problems);
    const secret = fileVariable === null ? credential : readSecretFile(name, fileVariable, sources, problems);
    if (secret === null) continue;
    if (findMisencodedLine(secret.value) !== null) {
      const { file, line } = secret;
      problems.push({ severity: 'error', file, line, where: name, ...CONFIG_FILE_ERRORS.encoding(file) });
      continue;
    }
    const conflicts = [
      ...(variables.has(name) ? [CONFIG_FILE_ERRORS.duplicateSecret(name, 'value')] : []),
      ...(fileVariable !== null && credential !== null ? [CONFIG_FILE_ERRORS.duplicateSecret(name, 'systemd')] : []),
    ];
    for (const hint of conflicts) {
      const { file, line } = fileVariable ?? { file: secret.file, line: null };
      const variable = fileVariable === null ? name : `${name}${SUFFIX}`;
      problems.push({ severity: 'error', file, line, where: variable, ...hint });
    }
    if (conflicts.length === 0) merged.set(name, secret);
  }
  return merged;
}

/** Reads the secret from the file that a `*_FILE` variable names. On failure, records a problem and returns null. */
function readSecretFile(
  name: string,
  { value, file, line }: Variable,
  { files, cwd, home }: SecretSources,
  problems: ConfigProblem[],
): Variable | null {
  const variable = `${name}${SUFFIX}`;
  const report = (severity: ConfigProblem['severity'], hint: Hint): null => {
    problems.push({ severity, file, line, where: variable, ...hint });
    return null;
  };
  const path = expandPath(value, cwd, home);
  const content = path.ok ? files.read(path.value) : null;
  if (!path.ok || content === null || content.kind !== 'text') {
    const reason = content?.kind === 'unreadable' ? content.reason : null;
    return report('error', CONFIG_FILE_ERRORS.secretUnreadable(value, reason, variable));
  }
  const secret = content.text.trim();
  if (secret === '') {
    return report('error', {
      text: `The file ${value} is empty.`,
      next: `Put the secret in the file, or remove ${variable}.`,
    });
  }
  const info = files.inspect(path.value);
  if (info.kind === 'file' && (info.mode & 0o004) !== 0 && !info.fixed) {
    report('warning', {
      text: `All users on this machine can read the secret in ${value}.`,
      next: `Run chmod o-r '${path.value}'`,
    });
  }
  return { value: secret, file: value, line: 1 };
}

/**
 * Reads a systemd credential, or else the copy that Lockstep's unit puts in the service's runtime directory. An empty
 * file counts as unset.
 */
function readSystemdCredential(
  name: string,
  { environment, files }: SecretSources,
  problems: ConfigProblem[],
): Variable | null {
  const { CREDENTIALS_DIRECTORY = '', RUNTIME_DIRECTORY = '' } = environment;
  const file = [CREDENTIALS_DIRECTORY, ...RUNTIME_DIRECTORY.split(':')]
    .filter((directory) => directory !== '')
    .map((directory) => join(directory, name))
    .find((path) => files.inspect(path).kind !== 'missing');
  if (file === undefined) return null;
  const content = files.read(file);
  if (content.kind === 'unreadable') {
    problems.push({
      severity: 'warning',
      file,
      line: null,
      where: name,
      ...CONFIG_FILE_ERRORS.credentialUnreadable(content.reason),
    });
  }
  const value = content.kind === 'text' ? content.text.trim() : '';
  return value === '' ? null : { value, file, line: 1 };
}

function findFileVariable(name: string, { environment, source }: SecretSources): Variable | null {
  const fromEnvironment = (environment[name] ?? '').trim();
  if (fromEnvironment !== '') return { value: fromEnvironment, file: 'environment', line: null };
  const fromFile = (source.parsed?.values.get(name) ?? '').trim();
  return fromFile === '' ? null : { value: fromFile, file: source.file, line: source.parsed?.lines.get(name) ?? null };
}
