/**
 * What stands before a recovery that a finding would send somebody to: the planner itself is asked, so that no finding names a command
 * that is refused for a reason which is known already.
 */
import type { Finding, FindingWay } from '../finding/finding.ts';
import { type Strategy, STRATEGIES, RULES } from '../strategies/index.ts';
import { wayAfterRefusal } from './next.ts';
import type { Reason } from '../strategies/shared/reasons.ts';
import { recommendedOf } from './choose.ts';
import { viewOf, type PlannerView, type StrategyInput } from '../strategies/shared/view.ts';

type Seen = Pick<StrategyInput, 'observation' | 'diagnosis' | 'releases'>;

/** No plan is made of it, only reasons against one, and none of them lies in what becomes of old back-ups. */
const NO_PRUNING = { keep: 0, olderThanMs: 0 };

/** The findings, each with a way that can be gone now. */
export function withOpenWays(seen: Seen): readonly Finding[] {
  const cluster = { name: seen.observation.cluster, backups: NO_PRUNING };
  return seen.diagnosis.findings.map((finding) => {
    const { command } = finding.way;
    if (command?.name !== 'recover') return finding;
    const strategy = STRATEGIES.find((one) => one === command.options['strategy']) ?? null;
    const to = typeof command.options['to'] === 'string' ? command.options['to'] : null;
    const view = viewOf({ ...seen, cluster, to, instances: 'keep', confirmStop: 'at-approval', run: null });
    return { ...finding, way: leadingOn(finding.way, wayPast(view, strategy)) };
  });
}

/** To another recovery than was meant it is the same act, and what was only to be shown is only shown. */
function leadingOn(meant: FindingWay, past: FindingWay | null): FindingWay {
  if (past === null) return meant;
  if (past.command?.name !== 'recover') return past;
  const isShown = meant.command?.options['dry-run'] === true;
  const options = { ...past.command.options, ...(isShown ? ({ 'dry-run': true } as const) : {}) };
  return { act: meant.act, command: { ...past.command, options } };
}

/** Null where it would be planned. */
function wayPast(view: PlannerView, named: Strategy | null): FindingWay | null {
  const recommended = recommendedOf(view);
  const usual = RULES['patch-in-place'].against(view);
  const reasons = named === null && recommended !== null ? [] : RULES[named ?? 'patch-in-place'].against(view);
  if (reasons.length === 0) return null;
  return wayOfKind(view, reasons) ?? wayAfterRefusal(view, { reasons, possible: recommended, usual });
}

/** A finding of the same kind as the first reason knows best what to do about it. */
function wayOfKind({ input }: PlannerView, [first]: readonly Reason[]): FindingWay | null {
  const code: string | undefined = first?.code;
  const found = input.diagnosis.findings.find(({ kind, way }) => kind === code && way.command?.name !== 'recover');
  return found?.way ?? null;
}
