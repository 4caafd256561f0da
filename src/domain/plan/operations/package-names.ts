/** The lists of `--only` and `--except`: names of binary or source packages, joined by commas. */
import { err, ok, type Result } from '../../common/result.ts';
import type { ProcedureRequest } from './requests.ts';

/** The member accepts no more. */
export const MAX_PACKAGE_NAMES = 50;

/** Debian's syntax. */
const PACKAGE_NAME = /^[a-z0-9][a-z0-9+.-]{1,99}$/;

export type PackageNamesError =
  | { readonly kind: 'empty' }
  | { readonly kind: 'too-many' }
  | { readonly kind: 'invalid'; readonly name: string };

/** Accepts commas and spaces between the names, and drops repetitions. */
export function parsePackageNames(text: string): Result<readonly string[], PackageNamesError> {
  const names = [...new Set(text.split(/[\s,]+/).filter((name) => name !== ''))];
  const invalid = names.find((name) => !PACKAGE_NAME.test(name));
  if (invalid !== undefined) return err({ kind: 'invalid', name: invalid });
  if (names.length === 0) return err({ kind: 'empty' });
  return names.length > MAX_PACKAGE_NAMES ? err({ kind: 'too-many' }) : ok(names);
}

/** Lists the names that are in both lists, which must be in their joined form. */
export function listCommonNames(only: string, except: string): readonly string[] {
  return only.split(',').filter((name) => name !== '' && except.split(',').includes(name));
}

/** Adds these names to the request's `--except`. Null if that would be too many, or could contradict its `--only`. */
export function exceptPackages<Request extends ProcedureRequest>(
  request: Request,
  names: readonly string[],
): Request | null {
  const { only, except = '' } = request.options;
  if (only !== undefined) return null;
  // `--except` covers every architecture of a package.
  const all = parsePackageNames([except, ...names.map((name) => name.replace(/:.*/, ''))].join());
  return all.ok ? { ...request, options: { ...request.options, except: all.value.join() } } : null;
}
