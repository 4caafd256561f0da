/**
 * Loaded into every measured process with `--require`. A command reports its usage on descriptor 3 when it exits. The
 * service answers each message with its usage since the previous one, and reports every chat command that it finishes.
 */
const { openSync, readFileSync, readSync, writeFileSync, writeSync } = require('node:fs');

const TICK_MS = 5;

function readUsage() {
  const { user, system } = process.cpuUsage();
  const peakKb = /^VmHWM:\s+(\d+)/m.exec(readFileSync('/proc/self/status', 'utf8'))[1];
  return { cpuMs: (user + system) / 1000, mb: peakKb / 1024 };
}

function monitorService() {
  const [schedstat, text] = [openSync('/proc/self/schedstat'), Buffer.alloc(80)];
  // This clock stands still while the thread waits for a core, so that other programs cause no stall.
  const now = () =>
    performance.now() - text.toString('latin1', 0, readSync(schedstat, text, 0, 80, 0)).split(' ')[1] / 1e6;
  let [tickedAt, stallMs, before] = [now(), 0, readUsage()];
  const tick = () => {
    const previous = tickedAt;
    tickedAt = now();
    stallMs = Math.max(stallMs, tickedAt - previous - TICK_MS);
  };
  setInterval(tick, TICK_MS).unref();
  process.on('message', () => {
    tick();
    const { cpuMs, mb } = readUsage();
    process.send({ usage: { cpuMs: cpuMs - before.cpuMs, mb: mb - before.mb, stallMs } });
    // Resets the peak of the resident memory.
    writeFileSync('/proc/self/clear_refs', '5');
    [stallMs, before] = [0, readUsage()];
  });
  const wrapChat = (chat) => {
    let problem = null;
    const post = (address, card, id) => {
      // Only the user who keeps pressing a button reaches the rate limit.
      if (card.data?.kind === 'problem' && card.data.code !== 'too-many-commands') problem = card.data;
      return chat.post(address, card, id);
    };
    const start = (api) => {
      // Loading the program is no stall of a running service.
      [tickedAt, stallMs] = [now(), 0];
      const handle = async (inbound) => {
        problem = null;
        const outcome = await api.handle(inbound);
        if (inbound.body.kind === 'line') process.send({ handled: { problem } });
        return outcome;
      };
      return chat.start({ ...api, handle });
    };
    return { ...chat, post, start };
  };
  // `lockstep start` leaves this option of `startService` unset, so its options inherit it. That works with any build.
  // oxlint-disable-next-line no-extend-native
  Object.defineProperty(Object.prototype, 'wrapChat', { value: wrapChat });
}

if (process.send === undefined) process.on('exit', () => writeSync(3, JSON.stringify(readUsage())));
else monitorService();
