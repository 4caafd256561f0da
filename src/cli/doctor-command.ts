/** `lockstep doctor`: runs the same checks as the chat command, without needing a working chat connection. */
import { createConsoleChat } from '../adapters/console/chat.ts';
import { createOutput } from '../adapters/console/output.ts';
import { CONSOLE_ADDRESS } from '../adapters/console/session.ts';
import { createClock } from '../adapters/system/clock.ts';
import { runDoctorChecks } from '../app/status/doctor-checks.ts';
import { doctorData, doctorDetailMessage, hasFailure } from '../chat/views/doctor.ts';
import { reportUsageError } from './usage-error.ts';
import { openLockstep } from './console-command.ts';
import { expandBundledPaths } from './installation.ts';
import { openConfigured } from './setup.ts';
import { parseOptionsOnly } from './options.ts';
import { outputLayout } from './terminal.ts';

const USAGE = 'lockstep doctor [--config FILE] [--data DIR]';

/** Returns exit code 1 if a check failed. */
export async function doctorCommand(args: readonly string[]): Promise<number> {
  const parsed = parseOptionsOnly(args, { config: 'string', data: 'string' } as const, USAGE);
  if (!parsed.ok) return reportUsageError(parsed.error);
  const opened = openConfigured(parsed.value);
  if (!opened.ok) return opened.exitCode;
  const output = createOutput(process.stdout, false);
  const chat = createConsoleChat({ output, clock: createClock(), json: false, layout: outputLayout });
  const started = await openLockstep(opened.setup, chat);
  if (!started.ok) return reportUsageError(started.error);
  try {
    const results = await runDoctorChecks(started.value.deps, opened.setup.config.clusters);
    const checks = results.map((check) => ({
      ...check,
      next: check.next === null ? null : expandBundledPaths(check.next),
    }));
    await chat.post(CONSOLE_ADDRESS, { message: doctorDetailMessage(checks), data: doctorData(checks) }, 'doctor');
    return hasFailure(checks) ? 1 : 0;
  } finally {
    await started.value.stop();
  }
}
