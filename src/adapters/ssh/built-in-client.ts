/** The built-in SSH client (`ssh.client: node-ssh`). Importing this file loads node-ssh and ssh2. */
import { err, ok } from '../../domain/common/result.ts';
import type { ClientOptions, MemberClient } from './client.ts';
import { createConnector } from './connector.ts';
import { runCommand } from './run-command.ts';

export function createBuiltInClient(options: ClientOptions): MemberClient {
  const connector = createConnector(options);
  return {
    async connect(target, signal) {
      const connected = await connector.connect(target, signal);
      if (!connected.ok) return err(connected.error);
      const connection = connected.value;
      return ok({
        isOpen: () => connection.isOpen(),
        run: (envelope, output, runSignal) => runCommand(connection, envelope, output, runSignal),
        destroy: () => connection.destroy(),
      });
    },
    close: async () => connector.close(),
  };
}
