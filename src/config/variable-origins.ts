/** Finds where each of the user's variables is set, for `lockstep service-setup`, which gives them to the service. */
import { homedir } from 'node:os';
import { dirname } from 'node:path';
import { err, ok, type Result } from '../domain/common/result.ts';
import type { Hint } from '../text/hint.ts';
import { parseEnvFile } from './env-file.ts';
import { nodeFiles } from './files.ts';
import { expandPath } from './paths.ts';
import { SECRETS } from './secret-files.ts';
import { normalizeValue, VARIABLES } from './variables.ts';

export type VariableOrigin = { readonly name: string; readonly isSecret: boolean } & (
  | { readonly kind: 'environment'; readonly value: string }
  | { readonly kind: 'env-file' }
  | { readonly kind: 'secret-file'; readonly path: string }
);

/** The unit sets these for the service. */
const LOCATIONS: readonly string[] = ['LOCKSTEP_CONFIG', 'LOCKSTEP_DATA'];
const NETWORK_VARIABLES = ['HTTPS_PROXY', 'https_proxy', 'NO_PROXY', 'no_proxy', 'NODE_EXTRA_CA_CERTS'];

/** `envFile` is the valid `.env` of the working directory. As everywhere, the environment takes precedence. */
export function listVariableOrigins(envFile: string): Result<readonly VariableOrigin[], Hint> {
  const origins: VariableOrigin[] = [];
  for (const name of [...VARIABLES, ...NETWORK_VARIABLES].filter((each) => !LOCATIONS.includes(each))) {
    const isSecret = SECRETS.some((secret) => secret === name);
    const value = normalizeValue(process.env[name]);
    const secretFile = normalizeValue(process.env[`${name}_FILE`]) || readAssignment(envFile, `${name}_FILE`).value;
    if (value !== '') origins.push({ name, isSecret, kind: 'environment', value });
    else if (readAssignment(envFile, name).value !== '') origins.push({ name, isSecret, kind: 'env-file' });
    else if (isSecret && secretFile !== '') {
      const path = expandPath(secretFile, dirname(envFile), homedir());
      if (!path.ok) return err(path.error);
      origins.push({ name, isSecret, kind: 'secret-file', path: path.value });
    }
  }
  return ok(origins);
}

/** The script of `service-setup` calls this too, by name. An unset variable has an empty value. */
export function readAssignment(envFile: string, name: string): { readonly value: string; readonly line: number } {
  const file = nodeFiles.read(envFile);
  const { values, lines } = parseEnvFile(envFile, file.kind === 'text' ? file.text : '');
  return { value: normalizeValue(values.get(name)), line: lines.get(name) ?? 0 };
}
