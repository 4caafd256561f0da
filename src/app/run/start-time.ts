/** When an approved run is to begin, as asked for with `--at`: a moment in UTC, or the cluster's next change window. */
import { err, ok, type Result } from '../../domain/common/result.ts';
import type { ClusterConfig } from '../../domain/observation/cluster.ts';
import { parseMomentOrSpan } from '../../domain/time/parse-time.ts';
import { nextOpening } from '../../domain/policy/change-window.ts';
import { checkChangeWindow } from '../../domain/policy/policy.ts';
import type { Rendered } from '../../ports/chat.ts';
import { notDone } from '../../messages/answers/not-done.ts';
import { otherStartWords, type StartFault, startFaultWords } from '../../messages/answers/start-time.ts';
import { renderProblem, renderRefusal } from '../context/answer.ts';
import { refusalOf } from '../context/authorise.ts';

/** The word for the next change window. */
export const WINDOW = 'window';

/** In ms. Until then the cluster takes no other run, and a Lockstep that was updated meanwhile asks for another approval. */
const FURTHEST_MS = 30 * 86_400_000;

interface Asked {
  readonly cluster: ClusterConfig;
  /** As typed; null where it begins with its approval. */
  readonly at: string | null;
  readonly now: number;
}

/** ms UTC; null for a run that begins with its approval, also in a window that is open already. */
export function startTimeOf({ cluster, at, now }: Asked): Result<number | null, Rendered> {
  if (at === null) return ok(null);
  if (at === WINDOW) return openingOf(cluster, now);
  const moment = parseMomentOrSpan(at, now, 'next');
  if (!moment.ok) return slip({ of: 'unread', typed: at, fault: moment.error });
  if (moment.value <= now) return slip({ of: 'over', at: moment.value });
  if (moment.value - now > FURTHEST_MS) return slip({ of: 'too-far', at: moment.value });
  const against = checkChangeWindow(cluster, moment.value);
  if (against === null) return ok(moment.value);
  const text = startFaultWords({ of: 'outside', at: moment.value, window: against.says });
  const refusal = refusalOf(cluster, [{ code: against.code, text }], otherStartWords(true));
  return err(renderRefusal(notDone('plan', cluster.name), refusal));
}

function openingOf({ name, changeWindow }: ClusterConfig, now: number): Result<number | null, Rendered> {
  if (changeWindow === null) return slip({ of: 'no-window', cluster: name });
  return ok(nextOpening(changeWindow, now));
}

function slip(fault: StartFault): Result<never, Rendered> {
  return err(renderProblem({ code: 'bad-argument', text: startFaultWords(fault), next: otherStartWords(false) }));
}
