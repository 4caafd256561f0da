/**
 * Simulated members for the monitoring benchmark. They run in a separate process so that only Lockstep's CPU time is
 * measured. Each is an SSH server that answers every probe with recorded output, stamped with the benchmark's clock.
 * Start this file with `fork`; it sends its ports when it is ready.
 */
import { readFileSync } from 'node:fs';
import { startSshServer, type ScriptedExec } from '../../support/ssh/ssh-server.ts';
import { generateTestKey, type TestKey } from '../../support/ssh/keys.ts';

export interface FarmRequest {
  readonly members: number;
  readonly clientKey: TestKey;
  /** Simulated time is `start + (now - start) * factor`. */
  readonly start: number;
  readonly factor: number;
  /** How long a probe takes on a member, in simulated ms. */
  readonly answersAfterMs: number;
}

export interface FarmReady {
  readonly ports: readonly number[];
  readonly knownHosts: string;
}

const FRAME = readFileSync(new URL('../../fixtures/probe/serving.frame', import.meta.url), 'latin1');

process.once('message', (request: FarmRequest) => {
  void serve(request);
});

async function serve({ members, clientKey, start, factor, answersAfterMs }: FarmRequest): Promise<void> {
  const hostKeys = [generateTestKey()];
  const authorizedKeys = [{ ...clientKey, publicBlob: Buffer.from(clientKey.publicBlob) }];
  const now = (): number => start + (Date.now() - start) * factor;
  const servers = [];
  const onExec = (exec: ScriptedExec): void => answer(exec, now, answersAfterMs / factor);
  for (let index = 0; index < members; index += 1) {
    servers.push(await startSshServer({ hostKeys, authorizedKeys, onExec }));
  }
  const ready: FarmReady = {
    ports: servers.map(({ port }) => port),
    knownHosts: servers.map((server) => server.knownHostsText()).join(''),
  };
  process.send?.(ready);
}

/** Answers a probe. The response must echo the nonce from the script on standard input. */
function answer(exec: ScriptedExec, now: () => number, afterMs: number): void {
  let text = '';
  const tryRespond = (): boolean => {
    const nonce = /^set -- probe nonce=([A-Za-z0-9_-]+)\s/.exec(text)?.[1];
    if (nonce === undefined) return false;
    setTimeout(() => {
      const frame = FRAME.replace(/lockstep-probe 1 n1 \d+/, `lockstep-probe 1 ${nonce} ${Math.round(now())}000000`);
      exec.stdout(Buffer.from(frame.replace('\nend n1 ', `\nend ${nonce} `), 'latin1'));
      exec.exit(0);
    }, afterMs);
    return true;
  };
  exec.channel.on('data', function onData(chunk: Buffer) {
    text += chunk.toString('latin1');
    if (tryRespond()) exec.channel.off('data', onData);
  });
}
