/**
 * Identifies this process. The OS user is recorded next to a self-declared console identity, and the host name is
 * written to the lock files on members.
 */
import { userInfo, hostname } from 'node:os';

/** Returns the name of the OS user, or the numeric ID if the user has no passwd entry, as is common in containers. */
export function getOsUser(): string {
  try {
    return userInfo().username;
  } catch {
    return `uid ${process.getuid?.() ?? 'unknown'}`;
  }
}

export function getHostName(): string {
  return hostname();
}
