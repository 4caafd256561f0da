/**
 * Creates the members' Unix socket files, because scripts test whether they exist. Nothing is served on them, since the
 * fake tools use named pipes. Each socket is bound through a file descriptor of its directory, because the kernel
 * limits a socket path to 107 bytes.
 */
import { closeSync, constants, mkdirSync, openSync, rmSync } from 'node:fs';
import { createServer } from 'node:net';
import type { Server } from 'node:net';
import { dirname, join } from 'node:path';
import type { SimulatedMember } from '../model/types.ts';
import { getPaths } from '../model/world.ts';
import type { SimulatorLayout } from './layout.ts';

export interface SocketFiles {
  /** Creates and removes socket files to match the state of the members' sockets. */
  match(members: readonly SimulatedMember[]): void;
  close(): void;
}

export function openSocketFiles(layout: SimulatorLayout): SocketFiles {
  const servers = new Map<string, Server>();
  return {
    match(members) {
      for (const member of members) {
        const server = servers.get(member.name);
        if (member.socket.file === (server !== undefined)) continue;
        const path = join(layout.rootOf(member.name), getPaths(member).data, 'unix.socket');
        rmSync(path, { force: true });
        if (server === undefined) servers.set(member.name, listenAt(path));
        else {
          servers.delete(member.name);
          server.close();
        }
      }
    },
    close() {
      for (const server of servers.values()) server.close();
      servers.clear();
    },
  };
}

function listenAt(path: string): Server {
  mkdirSync(dirname(path), { recursive: true });
  const folder = openSync(dirname(path), constants.O_RDONLY | constants.O_DIRECTORY);
  const server = createServer((socket) => socket.destroy());
  server.on('error', () => undefined);
  server.on('close', () => closeSync(folder));
  server.unref();
  server.listen(`/proc/self/fd/${String(folder)}/unix.socket`);
  return server;
}
