/** The local host name, which identifies this Lockstep instance in the lock files on members. */
import { hostname } from 'node:os';

export function getHostName(): string {
  return hostname();
}
