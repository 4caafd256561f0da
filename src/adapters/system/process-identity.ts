/**
 * Identifies this process. The OS user is recorded next to a console user's login, and the host name is
 * written to the lock files on cluster members.
 */
import { readFileSync } from 'node:fs';
import { userInfo, hostname } from 'node:os';

/** Returns the name of the OS user, or the numeric ID if the user has no passwd entry, as is common in containers. */
export function getOsUser(): string {
  try {
    return userInfo().username;
  } catch {
    return `uid-${process.getuid?.() ?? 'unknown'}`;
  }
}

export function getHostName(): string {
  return hostname();
}

/** Returns the kernel's ID of the current boot, or null on a system that has none. */
export function readBootId(): string | null {
  try {
    return readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim();
  } catch {
    return null;
  }
}
