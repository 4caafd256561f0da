/**
 * A child process that opens a data directory and reloads its configuration as the service does, but connects to
 * nothing. Arguments: the data directory, the path of `clusters.yaml`, and optionally `old` to simulate a version that
 * does not support reloading.
 */
import { openStore } from '../../../src/adapters/sqlite/open-store.ts';
import { createReloadQueue } from '../../../src/cli/service/reload-queue.ts';
import { createShutdownSignal } from '../../../src/cli/shared/signals.ts';
import { loadConfig } from '../../../src/config/load.ts';
import { createMemoryLog } from '../ssh/system.ts';

const [dataDir = '', clustersPath = '', mode] = process.argv.slice(2);
const printLine = (line: string): void => void process.stdout.write(`${line}\n`);
const read = () => loadConfig({ cwd: dataDir, env: {}, clusters: 'required', clustersPath });

const clock = { nowMs: () => Date.now() };
const opened = openStore({ dataDir, command: 'lockstep start', clock });
const loaded = read();
if (!opened.ok || !loaded.ok) throw new Error(JSON.stringify([opened, loaded]));
const store = opened.value;
const config = loaded.value;
const clusters = [...config.clusters];
const log = createMemoryLog();
const reloading = createReloadQueue({
  config,
  clusters,
  dataDir,
  read,
  log,
  print: printLine,
  onReload: () => undefined,
});
const stop = createShutdownSignal({ interrupts: true, onHangup: () => reloading.request() });
// oxlint-disable-next-line typescript/no-unsafe-type-assertion -- the part of the service that is used
if (mode !== 'old')
  reloading.begin({
    lockstep: { store, deps: { store, clusters, clock }, reviewScheduled: async () => [] },
    reconfigured: () => printLine('reconfigured'),
  } as never);
const keepAlive = setInterval(() => undefined, 1000);
stop.addEventListener('abort', () => {
  clearInterval(keepAlive);
  printLine('ended');
});
printLine('ready');
