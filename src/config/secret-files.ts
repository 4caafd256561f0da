/**
 * Secrets out of files of their own, as Docker and Kubernetes hand them over: `SLACK_BOT_TOKEN_FILE` names the file that holds what
 * `SLACK_BOT_TOKEN` would. A credential of systemd needs no variable: it has the secret's own name (systemd.exec(5), LoadCredential=).
 */
import { join } from 'node:path';
import { plainText } from '../domain/common/text-file.ts';
import type { Advice } from '../messages/advice.ts';
import { FILE_FAULTS } from '../messages/configuration/files.ts';
import type { ConfigFiles } from './files.ts';
import { expandPath } from './paths.ts';
import type { ConfigProblem } from './problem.ts';
import type { Environment, EnvSource, Variable, VariableName, Variables } from './variables.ts';

const SECRETS = ['SLACK_BOT_TOKEN', 'SLACK_APP_TOKEN', 'SLACK_SIGNING_SECRET', 'DISCORD_BOT_TOKEN'] as const;
const SUFFIX = '_FILE';

export const FILE_VARIABLES: readonly string[] = SECRETS.map((name) => `${name}${SUFFIX}`);

interface Where {
  readonly environment: Environment;
  readonly source: EnvSource;
  readonly files: ConfigFiles;
  readonly cwd: string;
  readonly home: string;
}

/** `variables` and what the named files hold. */
export function withSecretFiles(variables: Variables, where: Where, problems: ConfigProblem[]): Variables {
  const found = new Map<VariableName, Variable>(variables);
  for (const name of SECRETS) {
    const named = findNamed(`${name}${SUFFIX}`, where);
    const handed = findCredential(name, where, problems);
    const secret = named === null ? handed : readNamed(name, named, where, problems);
    if (secret === null) continue;
    const others = [
      ...(variables.has(name) ? [FILE_FAULTS.secretTwice(name, 'value')] : []),
      ...(named !== null && handed !== null ? [FILE_FAULTS.secretTwice(name, 'systemd')] : []),
    ];
    for (const advice of others) {
      const { file, line } = named ?? { file: secret.file, line: null };
      const variable = named === null ? name : `${name}${SUFFIX}`;
      problems.push({ severity: 'error', file, line, where: variable, ...advice });
    }
    if (others.length === 0) found.set(name, secret);
  }
  return found;
}

/** The secret in the file that a variable names; null after a report. */
function readNamed(
  name: string,
  { value, file, line }: Variable,
  { files, cwd, home }: Where,
  problems: ConfigProblem[],
): Variable | null {
  const variable = `${name}${SUFFIX}`;
  const report = (severity: ConfigProblem['severity'], advice: Advice): null => {
    problems.push({ severity, file, line, where: variable, ...advice });
    return null;
  };
  const path = expandPath(value, cwd, home);
  const read = path.ok ? files.read(path.value) : null;
  if (!path.ok || read === null || read.kind !== 'text') {
    const why = read?.kind === 'unreadable' ? read.reason : null;
    return report('error', FILE_FAULTS.secretUnread(value, why, variable));
  }
  const secret = plainText(read.text).trim();
  if (secret === '') return report('error', FILE_FAULTS.secretEmpty(value, variable));
  const facts = files.look(path.value);
  if (facts.kind === 'file' && (facts.mode & 0o004) !== 0 && !facts.fixed) {
    report('warning', FILE_FAULTS.secretOpen(value, path.value));
  }
  return { value: secret, file: value, line: 1 };
}

/** An empty one is what a unit gives where there is no file, and counts as none. */
function findCredential(name: string, { environment, files }: Where, problems: ConfigProblem[]): Variable | null {
  const directory = environment['CREDENTIALS_DIRECTORY'] ?? '';
  if (directory === '') return null;
  const file = join(directory, name);
  const read = files.read(file);
  if (read.kind === 'unreadable') {
    problems.push({ severity: 'warning', file, line: null, where: name, ...FILE_FAULTS.credentialUnread(read.reason) });
  }
  const value = read.kind === 'text' ? plainText(read.text).trim() : '';
  return value === '' ? null : { value, file, line: 1 };
}

function findNamed(name: string, { environment, source }: Where): Variable | null {
  const set = (environment[name] ?? '').trim();
  if (set !== '') return { value: set, file: 'environment', line: null };
  const written = (source.parsed?.values.get(name) ?? '').trim();
  return written === '' ? null : { value: written, file: source.file, line: source.parsed?.lines.get(name) ?? null };
}
