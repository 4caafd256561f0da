/**
 * `lockstep console` where the service has the data directory: it attaches to the service, and is otherwise the console that it always
 * is. Only where a directory or a configuration is named: without them the console is a rehearsal, whatever runs here.
 */
import { existsSync } from 'node:fs';
import { findService, type AttachedService } from '../adapters/console/attach.ts';
import { createConsoleChat } from '../adapters/console/chat.ts';
import { wrap } from '../adapters/console/columns.ts';
import { runInteractive } from '../adapters/console/interactive.ts';
import { createOutput, type TerminalOutput } from '../adapters/console/output.ts';
import { runPiped } from '../adapters/console/piped.ts';
import { createSession } from '../adapters/console/session.ts';
import { meetingPlace } from '../adapters/console/wire.ts';
import { findHolder } from '../adapters/sqlite/directory-lock.ts';
import { createClock } from '../adapters/system/clock.ts';
import { createIds } from '../adapters/system/ids.ts';
import { COMMANDS } from '../../commands/index.ts';
import type { RunState } from '../domain/run/run.ts';
import {
  afterwardsWords,
  askedToEndWords,
  attachedWords,
  helpHintWords,
  lostAnswersAdvice,
  serviceEndedWords,
} from '../messages/cli/console.ts';
import { notRunning, serviceHereWords } from '../messages/cli/service.ts';
import { complain, tell } from './complain.ts';
import { findDataDir, type SetupOptions } from './open.ts';
import { commandLine } from './installation.ts';
import { onSignals } from './signals.ts';
import { isScreen, outputLayout } from './terminal.ts';
import { readVersion } from './version.ts';

export const BAD_ENDS: ReadonlySet<RunState> = new Set(['accepted', 'failed', 'paused', 'stale']);

interface ConsoleOptions extends SetupOptions {
  readonly json: boolean;
  readonly as: string | undefined;
}

/** The exit code; null where no service is to attach to. */
export async function attachToService(options: ConsoleOptions): Promise<number | null> {
  const { config, data, scenario, fresh } = options;
  if ((config === undefined && data === undefined) || scenario !== undefined || fresh) return null;
  const dataDir = findDataDir(data);
  if (dataDir === null) return null;
  const found = await findService({ dataDir, version: readVersion() });
  if (found.kind === 'none') {
    // A rehearsal would write into the timeline of real clusters, and give their runs up.
    const isOfService = config === undefined && existsSync(meetingPlace(dataDir).directory);
    return isOfService
      ? complain(notRunning(dataDir, commandLine(`console --config clusters.yaml --data ${dataDir}`)))
      : null;
  }
  if (found.kind === 'problem') return complain(found.problem);
  return converse(found.service, options);
}

/** Whoever wanted the service has got a rehearsal. */
export function tellOfService(): void {
  const dataDir = findDataDir(undefined);
  if (dataDir === null || !existsSync(meetingPlace(dataDir).socket) || findHolder(dataDir) === null) return;
  tell(serviceHereWords(commandLine(`console --data ${dataDir}`)));
}

async function converse(service: AttachedService, { json, as }: ConsoleOptions): Promise<number> {
  const interactive = process.stdin.isTTY && process.stdout.isTTY && !json;
  const output = createOutput(process.stdout, interactive && isScreen());
  const chat = createConsoleChat({ output, clock: createClock(), json, layout: outputLayout });
  service.showOn(chat);
  const { osUser, backend } = service;
  const name = as ?? osUser;
  const session = createSession({ backend, chat, ids: createIds(), name, osUser, waitsForRuns: !interactive });
  const greeting = attachedWords({ version: readVersion(), clusters: service.clusters, name }, service.pid);
  if (interactive) output.print(wrap(`${greeting} ${helpHintWords()}`, outputLayout().width).join('\n'));
  else if (!json) tell(greeting);
  const asked = onSignals({ interrupts: !interactive });
  const stop = AbortSignal.any([asked, service.gone]);
  if (interactive) {
    const { stdin: input, stdout } = process;
    const completion = { commands: COMMANDS, clusters: service.clusters };
    await runInteractive({
      input,
      stdout,
      output,
      session,
      chat,
      completion,
      stop,
      afterwards: afterwardsWords('service'),
    });
  } else {
    await runPiped(process.stdin, session, stop);
  }
  if (asked.aborted) {
    tell(`lockstep: ${askedToEndWords('service')}`);
    return 130;
  }
  if (service.gone.aborted) {
    tell(`lockstep: ${serviceEndedWords()}`);
    return 1;
  }
  const states = await service.runStates();
  service.leave();
  return lostAnswers(output) || session.threw || states.some((state) => BAD_ENDS.has(state)) ? 1 : 0;
}

/** What was done is on record, but a program that reads nothing must not take that for an answer. */
export function lostAnswers(output: TerminalOutput): boolean {
  const reason = output.failure();
  if (reason === null) return false;
  const { text, next } = lostAnswersAdvice(reason);
  tell(`lockstep: ${text}`);
  tell(`Next: ${next}`);
  return true;
}
