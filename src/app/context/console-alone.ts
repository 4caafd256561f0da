/** Whether this process is a console with a Lockstep of its own. The service has consoles as well: they attach to it. */
import type { Platform } from '../../domain/policy/person.ts';

export function isConsoleAlone(chats: ReadonlyMap<Platform, unknown>): boolean {
  return chats.size === 1 && chats.has('console');
}
