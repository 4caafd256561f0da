/** `lockstep doctor`: the same checks as the command of that name, before anything else works. */
import { createConsoleChat } from '../adapters/console/chat.ts';
import { createOutput } from '../adapters/console/output.ts';
import { CONSOLE_ADDRESS } from '../adapters/console/session.ts';
import { createClock } from '../adapters/system/clock.ts';
import { examine } from '../app/status/doctor.ts';
import { doctorDetailMessage } from '../chat/views/doctor.ts';
import { complain } from './complain.ts';
import { openLockstep } from './console.ts';
import { placeFiles } from './installation.ts';
import { openConfigured } from './open.ts';
import { parseOptionsAlone } from './options.ts';
import { outputLayout } from './terminal.ts';

const USAGE = 'lockstep doctor [--config FILE] [--data DIR]';

/** 1 when a check failed. */
export async function doctorCommand(args: readonly string[]): Promise<number> {
  const parsed = parseOptionsAlone(args, { config: 'string', data: 'string' } as const, USAGE);
  if (!parsed.ok) return complain(parsed.error);
  const opened = openConfigured(parsed.value);
  if (!opened.ok) return opened.exitCode;
  const output = createOutput(process.stdout, false);
  const chat = createConsoleChat({ output, clock: createClock(), json: false, layout: outputLayout });
  const started = await openLockstep(opened.setup, chat);
  if (!started.ok) return complain(started.error);
  try {
    const found = await examine(started.value.deps, opened.setup.config.clusters);
    const checks = found.checks.map((check) => ({
      ...check,
      next: check.next === null ? null : placeFiles(check.next),
    }));
    const data = { ...found, checks };
    await chat.post(CONSOLE_ADDRESS, { message: doctorDetailMessage(data), data }, 'doctor');
    return data.checks.some((check) => check.state === 'fail') ? 1 : 0;
  } finally {
    await started.value.stop();
  }
}
