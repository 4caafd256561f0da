/** The built service, for `fleet-bench.ts` to fork. It needs no TypeScript loader, which would count as its memory. */
const { startService } = await import(new URL('../../../dist/src/cli/service/service.js', import.meta.url).href);

const ignore = () => undefined;
const log = { debug: ignore, info: ignore, warn: ignore, error: ignore, child: () => log };

process.once('message', (options) => void start(options));
process.once('disconnect', () => process.exit());
process.send('loaded');

async function start(options) {
  const started = await startService({ ...options, log, print: ignore, helpNotes: [], localChecks: async () => [] });
  if (!started.ok) throw new Error(started.error.text);
  await started.value.chatsStarted;
  process.send('started');
}
