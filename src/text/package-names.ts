/** Says what is wrong with a list of package names. */
import { assertNever } from '../domain/common/assert-never.ts';
import { MAX_PACKAGE_NAMES, type PackageNamesError } from '../domain/plan/operations/package-names.ts';

/** The text follows the name of the option or the key. */
export function formatPackageNamesError(error: PackageNamesError): string {
  switch (error.kind) {
    case 'empty':
      return 'needs the name of at least one package, as in openssh,sudo';
    case 'too-many':
      return `takes at most ${MAX_PACKAGE_NAMES} names`;
    case 'invalid':
      return `takes package names in lowercase, without versions or wildcards, and "${error.name}" is not one`;
    default:
      return assertNever(error);
  }
}
