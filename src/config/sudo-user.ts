/** Reads the login behind sudo, which the console records and can use as its default name. */
import { isLoginName } from '../domain/common/person.ts';

/** Any caller can set the variable, so a value that is no login name is ignored. */
export function findSudoUser(): string | undefined {
  const name = process.env['SUDO_USER'];
  return name !== undefined && isLoginName(name) ? name : undefined;
}
