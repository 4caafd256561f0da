/** Validates and formats the arguments that the snap and upgrade commands share. */
import { isPackageVersion } from '../domain/observation/packaging.ts';

const REVISION = /^x?[1-9]\d{0,8}$/;

/** Returns the snap revision. Throws if it is invalid, which is a bug in the caller. */
export function requireRevision(revision: string): string {
  if (!REVISION.test(revision)) throw new Error('invalid snap revision');
  return revision;
}

/** Formats a snap revision or a package's version, in which `%` stands for `~`. */
export function formatRevisionOrVersion(revision: string): string {
  return isPackageVersion(revision) ? revision.replaceAll('~', '%') : requireRevision(revision);
}

/** Encodes a member name as a URL parameter value that contains no shell metacharacters. */
export function encodeMemberName(name: string): string {
  return encodeURIComponent(name).replace(/[!'()*~]/g, (char) => `%${char.charCodeAt(0).toString(16)}`);
}
