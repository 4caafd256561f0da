/** `lockstep rehearsal`: a rehearsal cluster in a process of its own, until a signal, `stopRehearsal`, or nobody uses it. */
import { findScenario, SCENARIOS } from '../simulator/scenarios.ts';
import { REHEARSAL_FAULTS, rehearsalRunsWords } from '../messages/cli/console.ts';
import { complain } from './complain.ts';
import { unknownScenario } from './open.ts';
import { parseOptionsAlone } from './options.ts';
import { onSignals } from './signals.ts';

const USAGE = 'lockstep rehearsal --scenario NAME --dir DIR [--series 5.21] [--fresh]';

export async function rehearsalCommand(args: readonly string[]): Promise<number> {
  const parsed = parseOptionsAlone(
    args,
    { scenario: 'string', dir: 'string', fresh: 'boolean', series: 'string' } as const,
    USAGE,
  );
  if (!parsed.ok) return complain(parsed.error);
  const { scenario, dir, fresh, series = '5.21' } = parsed.value;
  if (scenario === undefined || dir === undefined) {
    return complain(REHEARSAL_FAULTS.incomplete(USAGE));
  }
  if (findScenario(scenario) === undefined) {
    return unknownScenario(
      scenario,
      SCENARIOS.map(({ name }) => name),
    );
  }
  if (series !== '5.21' && series !== '5.0') {
    return complain(REHEARSAL_FAULTS.series(series));
  }
  const stop = onSignals({ interrupts: true });
  const { runRehearsal } = await import('../simulator/run.ts');
  try {
    const rehearsal = await runRehearsal({ scenario, dir, fresh, series });
    process.stdout.write(`${rehearsalRunsWords(scenario, rehearsal.config)}\n`);
    stop.addEventListener('abort', () => void rehearsal.close(), { once: true });
    await rehearsal.ended;
    return 0;
  } catch (error) {
    return complain(REHEARSAL_FAULTS.failed(error instanceof Error ? error.message : String(error)));
  }
}
