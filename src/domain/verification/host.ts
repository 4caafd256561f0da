/**
 * The end as one member's host shows it: no refresh that Lockstep didn't start, every instance of before alive and with
 * its LXCFS, and nothing of ours left.
 */
import type { MemberName } from '../common/ids.ts';
import type { MemberFacts, SnapChange } from '../observation/observation.ts';
import { checkLxcfs } from './lxcfs.ts';
import type { EndQuestion, Unmet } from './types.ts';

export function checkHost(question: EndQuestion, member: MemberName): readonly Unmet[] {
  const facts = question.observation.members.find((one) => one.member === member)?.facts ?? null;
  if (facts === null) return [];
  return [
    ...checkLeftovers(member, facts),
    ...checkChanges(question, member, facts),
    ...(stopsInstances(question, member) ? [] : checkLives(question, member, facts)),
  ];
}

function checkLeftovers(member: MemberName, { leftovers }: MemberFacts): readonly Unmet[] {
  if (leftovers !== null && leftovers.patchGlobal === null) return [];
  return [{ code: 'left-over', member, isRead: leftovers !== null, lasting: false }];
}

function checkChanges(question: EndQuestion, member: MemberName, { changes }: MemberFacts): readonly Unmet[] {
  if (changes === null) return [{ code: 'changes-unknown', member, lasting: false }];
  const before = question.plan.baseline.changes.find((one) => one.member === member)?.ids ?? [];
  const refreshed = isRefreshed(question, member);
  const since = changes.filter(
    (change) => !before.includes(change.id) && !isOurs(change) && !(refreshed && isUndone(change)),
  );
  const moves = refreshed ? since.filter(({ summary }) => MOVES.test(summary)) : [];
  // An upgrade installs a file, while LXD's own refresh, which may come first, takes from the store.
  const isUpgrade = question.plan.upgrade !== undefined;
  const ours = moves.find(({ summary }) => summary.startsWith('Install') === isUpgrade) ?? moves[0];
  const foreign = since.filter((change) => change !== ours);
  if (foreign.length === 0) return [];
  return [{ code: 'snap-change', member, changes: foreign.map(({ id }) => id), lasting: true }];
}

/** What another revision is called, from the store or from a file. */
const MOVES = /^(?:Refresh "lxd"|Install "lxd" snap)/;

/** The plan moves this member: one such change since is its own. */
function isRefreshed({ plan }: EndQuestion, member: MemberName): boolean {
  return plan.stages.some(({ steps }) =>
    steps.some(({ member: on, call }) => on === member && (call.kind === 'refresh' || call.kind === 'install-staged')),
  );
}

/** By snapd itself; the step then asks again. */
function isUndone({ status, summary }: SnapChange): boolean {
  return (status === 'Error' || status === 'Undone') && MOVES.test(summary);
}

/** Holding, releasing, stopping and following a channel or a cohort leave changes of their own. */
function isOurs({ summary }: SnapChange): boolean {
  if (/^Switch "lxd"/.test(summary)) return true;
  return /\bhold\b|\bservices?\b/i.test(summary) && !/\b(auto-)?refresh "|\brevert\b|\binstall\b/i.test(summary);
}

/** `snap stop` on this member was planned: its instances and LXCFS end with it. */
function stopsInstances({ plan }: EndQuestion, member: MemberName): boolean {
  return plan.stages.some(({ steps }) =>
    steps.some((step) => step.member === member && step.call.kind === 'stop-plain'),
  );
}

function checkLives({ plan }: EndQuestion, member: MemberName, facts: MemberFacts): readonly Unmet[] {
  const pids = plan.baseline.instances.find((one) => one.member === member)?.pids ?? [];
  if (pids.length > 0 && facts.instances === null) {
    return [{ code: 'instances-unknown', member, lasting: false }];
  }
  const alive = new Set(facts.instances?.running.map(({ pid }) => pid));
  const dead = pids.filter((pid) => !alive.has(pid));
  const ended: Unmet = { code: 'instances-ended', member, ended: dead.length, all: pids.length, lasting: true };
  return [...checkLxcfs(plan.baseline, member, facts), ...(dead.length === 0 ? [] : [ended])];
}
