/**
 * The built service, for a test to fork. The first message holds its options. The later ones make its probes hang, and
 * release them. Errors go to standard error, and SIGTERM stops it.
 */
const { startService } = await import(new URL('../../../dist/src/cli/service/service.js', import.meta.url).href);

const ignore = () => undefined;
const error = (message, _fields, cause) => process.stderr.write(`${message}: ${cause}\n`);
const log = { debug: ignore, info: ignore, warn: ignore, error, child: () => log };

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
  // The process ends by itself, so that work which outlasts the stop has the time to log its error.
  process.once('SIGTERM', () => void started.value.stop().then(() => process.channel.unref()));
  await started.value.chatsStarted;
  process.send('started');
}

process.once('message', (options) => void start(options));
process.once('disconnect', () => process.exit());
process.send('loaded');
