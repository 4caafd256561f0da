/**
 * Transport wrappers that let the fake cluster run the app's real compiled scripts, with realistic durations and
 * output.
 */
import type { StepParams } from '../../src/domain/enums/step-kinds.ts';
import type { Store } from '../../src/ports/store.ts';
import type { Transport } from '../../src/ports/transport.ts';
import type { FakeTime } from '../support/fake-clock.ts';
import { buildFakeStepScript } from '../support/fake-scripts.ts';

/**
 * Translates each compiled shell script back into its step params, which is the input that the fake cluster
 * understands.
 */
export function withCompiledScripts(transport: Transport, store: Store): Transport {
  return {
    ...transport,
    async exec(target, input, ...rest) {
      const params = await findStepParams(store, target.member.name, input.text);
      return transport.exec(target, params === null ? input : { ...input, text: buildFakeStepScript(params) }, ...rest);
    },
  };
}

async function findStepParams(store: Store, member: string, text: string): Promise<StepParams | null> {
  for (const run of await store.listRuns({})) {
    const compiled = run.compiled.find((step) => step.member === member && step.text === text);
    const steps = run.plan.stages.flatMap((stage) => stage.steps);
    const step = steps.find((one) => one.id === compiled?.id && one.member === member);
    if (step !== undefined) return step.call;
  }
  return null;
}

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
