/** Whether an approved run may start: everything is read and planned again. Owns how often is looked before a difference counts. */
import type { Run } from '../domain/run/run.ts';
import type { RunSays } from '../domain/says/run.ts';
import { missedStart } from './appointment.ts';
import type { RunContext } from './context.ts';
import { hold, START_NEED_MS } from './hold.ts';
import { lookAgain, type Seen } from './look-again.ts';
import { outsideWindow } from './window.ts';
import { changeSince } from './change-since.ts';
import { digest } from '../domain/base/digest.ts';

const PAUSE_MS = 2_000;

/** A member in a crash loop fails every few seconds, on a busy host every minute: so long it may look like something else. */
const BLUR_MS = 90_000;

type StartCheck =
  | { readonly kind: 'holds'; readonly seen: Seen }
  | { readonly kind: 'stale'; readonly why: readonly RunSays[]; readonly mayHaveMarkers?: true }
  | { readonly kind: 'draining' };

/** The members are asked for their markers before they are read: what is read then, nobody else changes. */
export async function checkStart(context: RunContext, run: Run): Promise<StartCheck> {
  const known = knownAgainst(context, run);
  if (known !== null) return { kind: 'stale', why: [known] };
  const { clock, timers } = context.deps;
  const until = clock.nowMs() + BLUR_MS;
  let before: string | null = null;
  while (!context.draining.aborted) {
    // Before the members are taken: nobody is outranked, and nobody kept out, for a plan that nobody approves any more.
    const lapsed = await context.deps.whyLapsed(run);
    if (lapsed !== null) return { kind: 'stale', why: [{ code: 'approvals-lapsed', ...lapsed }], mayHaveMarkers: true };
    const { refused, silent } = await hold(context, run, START_NEED_MS, run.plan.takesOver);
    if (refused.length > 0) return { kind: 'stale', why: refused };
    const seen = await lookAgain(context);
    const change = changeSince(context, run, seen, silent);
    if (change === null) return { kind: 'holds', seen };
    if (clock.nowMs() >= until || (!change.mayBlur && change.topic === before)) {
      return { kind: 'stale', why: [change.what], mayHaveMarkers: true };
    }
    before = change.topic;
    await timers.sleep(PAUSE_MS, context.draining);
  }
  return { kind: 'draining' };
}

/** What speaks against it before any member is asked. */
function knownAgainst(context: RunContext, run: Run): RunSays | null {
  const { codeVersion, clock } = context.deps;
  if (digest(run.plan, run.compiled) !== run.digest) return { code: 'digest-differs' };
  if (run.codeVersion !== codeVersion)
    return { code: 'other-version', did: 'drafted', by: run.codeVersion, now: codeVersion };
  if (run.plan.startsAt === undefined) return null;
  // The window may have been set anew since the moment was agreed on.
  return missedStart(run, clock.nowMs()) ?? outsideWindow(context, run);
}
