/**
 * Dispatches a button click to its use case. The tokens of approval buttons are recorded in Lockstep's database, so a
 * second click can be detected. Any other button's token is matched against the buttons that runs and incidents
 * currently show.
 */
import { assertNever } from '../../domain/common/assert-never.ts';
import { listDeadMembers, requiresBreakGlass } from '../../domain/plan/plan.ts';
import type { Incident } from '../../domain/incident/incident.ts';
import type { Run } from '../../domain/run/run.ts';
import { NO_ACTION_TITLE, formatInvalidButton, formatButtonAlreadyUsed } from '../../messages/answers/inbound.ts';
import { hashToken, type ButtonAction } from '../button-tokens/action-token.ts';
import { limitReplies } from '../context/audience.ts';
import { replyWithProblem, refuse } from '../context/error-replies.ts';
import type { CommandContext } from '../context/command-context.ts';
import { abort, resume } from '../run/control.ts';
import { approve, reject } from '../run/decide.ts';
import { requireCluster } from '../context/cluster-lookup.ts';
import { findIncidentButton, type IncidentButton } from '../incident/incident-actions.ts';
import { listCurrentIncidents, listVisibleIncidents } from '../incident/choose-incident.ts';
import { changeIncident } from '../incident/incidents.ts';
import { recoverAgain } from '../run/recover.ts';
import { upgradeAgain } from '../upgrade/upgrade-command.ts';
import { findButtonAction } from '../run/run-actions.ts';
import { listAllVisibleRuns, expireOverdueRuns, findVisibleRun, listRecentRuns } from '../run/visible-runs.ts';
import { lxdCommand, unprefixedCommand } from '../../domain/common/rich-text.ts';

interface RunButtonMatch {
  readonly run: Run;
  readonly action: ButtonAction;
  readonly used: boolean;
}

/** `text` is the user's input if the button prompts for text. */
export async function handleButtonClick(ctx: CommandContext, token: string, text: string | null): Promise<void> {
  await expireOverdueRuns(ctx);
  const match = findRunButton(ctx, token);
  if (match === null) return handleIncidentButton(ctx, token, text);
  const { run, action } = match;
  if (match.used) {
    return refuse(ctx, NO_ACTION_TITLE, {
      cluster: run.cluster,
      reasons: [{ code: 'already-decided', text: formatButtonAlreadyUsed(run) }],
      next: lxdCommand(`runs ${run.id}`),
    });
  }
  const limited = limitReplies(ctx, [requireCluster(ctx.deps, run.cluster)]);
  await dispatchRunButton(limited, run, action, hashToken(token), text);
}

function findRunButton(ctx: CommandContext, token: string): RunButtonMatch | null {
  const stored = ctx.deps.store.findAction(hashToken(token));
  const storedRun = stored === null ? null : findVisibleRun(ctx, stored.run);
  if (stored !== null && storedRun !== null)
    return { run: storedRun, action: stored, used: stored.consumedAt !== null };
  for (const loadRuns of [listRecentRuns, listAllVisibleRuns]) {
    for (const run of loadRuns(ctx)) {
      const action = findButtonAction(ctx.deps.tokenKey, run, token);
      if (action !== undefined) return { run, action, used: false };
    }
  }
  return null;
}

/** Handles a token that belongs to no run. If no incident shows its button either, the user is told so. */
async function handleIncidentButton(ctx: CommandContext, token: string, text: string | null): Promise<void> {
  for (const loadIncidents of [listCurrentIncidents, listVisibleIncidents]) {
    for (const incident of loadIncidents(ctx)) {
      const button = findIncidentButton(ctx.deps.tokenKey, incident, token);
      if (button === undefined) continue;
      const limited = limitReplies(ctx, [requireCluster(ctx.deps, incident.cluster)]);
      return dispatchIncidentButton(limited, incident, button, text);
    }
  }
  await replyWithProblem(ctx, { code: 'bad-argument', text: formatInvalidButton(), next: unprefixedCommand('runs') });
}

function dispatchIncidentButton(
  ctx: CommandContext,
  incident: Incident,
  button: IncidentButton,
  text: string | null,
): Promise<void> {
  switch (button) {
    case 'acknowledge':
      return changeIncident(ctx, incident, { kind: 'acknowledge' }, { meansCard: true });
    case 'mitigate':
      return changeIncident(ctx, incident, { kind: 'mitigate', why: text }, { meansCard: true });
    case 'resolve':
      return changeIncident(ctx, incident, { kind: 'resolve', summary: text }, { meansCard: true });
    default:
      return assertNever(button);
  }
}

function dispatchRunButton(
  ctx: CommandContext,
  run: Run,
  action: ButtonAction,
  tokenHash: string,
  text: string | null,
): Promise<void> {
  switch (action.kind) {
    case 'approve':
      // The plan decides what the entered text means, so that a normal approval can never become a break-glass approval.
      return approve(ctx, run, {
        // The button's label says what is stopped, and a stored plan never changes.
        confirmStop: run.plan.instancesStopped,
        confirmDead: listDeadMembers(run.plan).length > 0 && !requiresBreakGlass(run.plan) ? text : null,
        breakGlass: requiresBreakGlass(run.plan) ? text : null,
        wait: true,
        tokenHash,
      });
    case 'reject':
      return reject(ctx, run, text, tokenHash);
    case 'abort':
      return abort(ctx, run);
    case 'resume-retry':
      return resume(ctx, run, { verdict: 'retry', step: action.step, member: action.member, wait: true });
    case 'recover':
      return run.strategy === 'upgrade' ? upgradeAgain(ctx, run) : recoverAgain(ctx, run);
    case 'resume-done':
      return resume(ctx, run, { verdict: 'done', step: action.step, member: action.member, wait: true });
    default:
      return assertNever(action.kind);
  }
}
