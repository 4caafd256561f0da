/** Sends steps to simulated members, without the engine. */
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buffer, text } from 'node:stream/consumers';
import { expect, onTestFinished } from 'vitest';
import type { StepParams } from '../../../src/domain/plan/step-kinds.ts';
import { buildCheckCall, buildStepCall } from '../../../src/lxd/compile.ts';
import { buildCallScript } from '../../../src/lxd/program.ts';
import type { Series } from '../../../src/simulator/builds.ts';
import { buildLayout } from '../../../src/simulator/host/layout.ts';
import { spawnScript } from '../../../src/simulator/host/run-script.ts';
import { requireMember } from '../../../src/simulator/model/world.ts';
import { runSimulator } from '../../../src/simulator/run.ts';

export async function openCluster(scenario: string, series?: Series) {
  const dir = mkdtempSync(join(tmpdir(), 'lockstep-steps-'));
  const simulator = await runSimulator({ scenario, series, dir });
  onTestFinished(async () => {
    await simulator.close();
    rmSync(dir, { recursive: true, force: true });
  });
  const { state } = simulator.world;
  /** Runs a script on the member as root. */
  async function run(member: string, script: string) {
    const child = spawnScript(buildLayout(dir), member, `export REHEARSAL_ROOT=1\n${script}`);
    const [stdout, errors, [code]] = await Promise.all([
      buffer(child.stdout),
      text(child.stderr),
      once(child, 'close'),
    ]);
    expect(errors).toBe('');
    return { stdout, code };
  }
  async function call(member: string, memberCall): Promise<string> {
    const { stdout } = await run(member, buildCallScript(memberCall));
    return stdout
      .toString()
      .trim()
      .replace(/^lockstep-result \S+ status=/, '');
  }
  const send = (member: string, step: StepParams) => call(member, buildStepCall({ call: step, timeoutMs: 120_000 }));
  const check = (member: string, step: StepParams) => call(member, buildCheckCall({ call: step }));
  return {
    world: simulator.world,
    run,
    send,
    check,
    listEvacuationModes: () =>
      (state.operations ?? []).flatMap(({ action, mode }) => (action === 'evacuate' ? [mode] : [])),
    member: (name: string) => requireMember(state, name),
    /** Sends a step and polls its check, as the engine does. */
    async finish(member: string, step: StepParams): Promise<string> {
      let result = await send(member, step);
      while (/^(?:waiting|unknown)/.test(result)) result = await check(member, step);
      return result;
    },
    running: (name: string) =>
      requireMember(state, name)
        .instances.flatMap((instance) => (instance.pid === null ? [] : instance.name))
        .sort(),
  };
}
