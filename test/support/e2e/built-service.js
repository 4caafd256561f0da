/**
 * The built service, for a test to fork. The first message holds its options. The later ones make its probes hang, and
 * release them.
 */
const { startService } = await import(new URL('../../../dist/src/cli/service/service.js', import.meta.url).href);

const ignore = () => undefined;
const log = { debug: ignore, info: ignore, warn: ignore, error: ignore, child: () => log };

async function start(options) {
  const started = await startService({ ...options, log, print: ignore, helpNotes: [], localChecks: async () => [] });
  if (!started.ok) throw new Error(started.error.text);
  const { prober } = started.value.lockstep.deps;
  const probe = prober.probe.bind(prober);
  let gate = Promise.resolve();
  let release = ignore;
  prober.probe = (...args) => gate.then(() => probe(...args));
  process.on('message', (message) => {
    if (message === 'hang') gate = new Promise((resolve) => (release = resolve));
    else release();
  });
  process.send('started');
}

process.once('message', (options) => void start(options));
process.once('disconnect', () => process.exit());
process.send('loaded');
