/** A transport wrapper that gives the fake cluster realistic durations and output. */
import type { Transport } from '../../../src/ports/transport.ts';
import type { FakeTime } from '../../support/system/fake-clock.ts';

const STEP_DURATION_MS = 4_300;

export function withOutputs(transport: Transport, time: FakeTime): Transport {
  return {
    ...transport,
    async exec(...args) {
      time.advance(STEP_DURATION_MS);
      const outcome = await transport.exec(...args);
      if (outcome.kind !== 'exited' || outcome.code === 0) return outcome;
      // The fake cluster reads the reason code from stdout, so the sample output goes to stderr.
      const output = 'lxd.daemon: active (auto-restart)\npatch.global.sql still exists after 120 s\n';
      return { ...outcome, stderr: new TextEncoder().encode(output) };
    },
  };
}
