/** Whether this process is a standalone console, as opposed to the service, which also has attached consoles. */
import type { Platform } from '../../domain/policy/person.ts';

export function isStandaloneConsole(chats: ReadonlyMap<Platform, unknown>): boolean {
  return chats.size === 1 && chats.has('console');
}
