/**
 * The way forward of a refusal: one act, with the command that can be typed. The first reason decides, since the guards stand in
 * the order in which a person has to clear them. A finding that would send somebody to this refusal leads on by the same act.
 */
import { namesOf } from '../diagnosis/text.ts';
import type { FindingKind } from '../finding/finding-kinds.ts';
import type { FindingWay } from '../finding/finding.ts';
import type { RefusalCode } from '../plan/refusal.ts';
import { type Strategy, RULES } from '../strategies/index.ts';
import type { ActSays, Chore } from '../message-params/acts.ts';
import type { ByHand } from '../message-params/by-hand.ts';
import { commandTo } from '../finding/remediation.ts';
import { removeDeadByHand, rollForwardByHand, sqlByHand, startByHand } from '../strategies/shared/by-hand.ts';
import { diagnosedWay } from './diagnosed.ts';
import { heldByHand } from '../strategies/shared/guard-held.ts';
import type { Reason } from '../strategies/shared/reasons.ts';
import { inPhase, type PlannerView } from '../strategies/shared/view.ts';

export interface Refused {
  readonly reasons: readonly Reason[];
  /** The recommended strategy that could be planned now, when another one was named. */
  readonly possible: Strategy | null;
  /** What stands against the strategy that would be planned by itself, where `reasons` say no more than that another is no choice. */
  readonly usual: readonly Reason[];
}

export function wayAfterRefusal(view: PlannerView, { reasons, possible, usual }: Refused): FindingWay {
  const cluster = view.input.cluster.name;
  if (possible !== null) {
    const act: ActSays = { of: 'safe-now', byHand: RULES[possible].byHand?.(view) ?? null };
    return { act, command: commandTo('recover', cluster, { strategy: possible }) };
  }
  const named = reasons.find(isAboutCluster);
  // No recovery can be planned now, so whoever needs one first is led to what stands against it.
  const isUsual = named === undefined || named.code === 'recover-first';
  const first = isUsual ? usual.find(isAboutCluster) : named;
  if (first === undefined) return { act: { of: 'ask-again' }, command: commandTo('recover', cluster) };
  const started = isUsual && ASKS_TO_ROLL.has(first.code) ? start(view) : null;
  return started ?? actFor(view, first) ?? explained(view, 'see-why');
}

type Explained = 'see-why' | 'see-measurement' | 'see-member' | 'decide-version';

function explained({ input }: PlannerView, of: Explained): FindingWay {
  return { act: { of }, command: commandTo('explain', input.cluster.name) };
}

/** Something is done elsewhere, then the cluster is read again. */
function thenRead({ input }: PlannerView, act: ActSays): FindingWay {
  return { act, command: commandTo('status', input.cluster.name) };
}

/** What is typed on the members themselves. */
function typed(view: PlannerView, does: ByHand | null): FindingWay | null {
  return does === null ? null : thenRead(view, { of: 'by-hand', does });
}

/** Members that are stopped are started first: only then they can be brought to one build. */
const ASKS_TO_ROLL: ReadonlySet<RefusalCode> = new Set(['mixed-binaries', 'roll-forward']);

/** The others say no more than that the strategy is no choice now. */
function isAboutCluster({ code }: Reason): boolean {
  return code !== 'strategy-not-available';
}

function actFor(view: PlannerView, { code }: Reason): FindingWay | null {
  return diagnosedWay(view, code) ?? ACTS[code]?.(view) ?? null;
}

/** Only where `sql-live` may be planned: what its guards refuse is no safer from a person's hand. */
function liveByHand(view: PlannerView): ByHand | null {
  return RULES['sql-live'].against(view).length > 0 ? null : sqlByHand(view);
}

/** By hand where that is safe, else what stands in its way; a member that waits writes its own row within a minute. */
const setRows: Act = (view) => {
  const [blocked] = RULES['sql-live'].against(view).filter(isAboutCluster);
  return blocked === undefined ? (live(view) ?? chore('wait-minute')(view)) : actFor(view, blocked);
};

type Act = (view: PlannerView) => FindingWay | null;

function chore(one: Chore): (view: PlannerView) => FindingWay {
  return (view) => thenRead(view, { of: 'chore', chore: one });
}

const start: Act = (view) => typed(view, startByHand(view));
const forward: Act = (view) => typed(view, rollForwardByHand(view));
const live: Act = (view) => typed(view, liveByHand(view));

const roll: Act = (view) => forward(view) ?? chore('one-revision')(view);

const UNREACHED: readonly FindingKind[] = ['host-key-changed', 'auth-failed', 'sudo-refused', 'member-unreachable'];

/** Diagnosis knows more of why a member could not be read. */
function nextOfFinding({ input }: PlannerView, kinds: readonly FindingKind[]): FindingWay | null {
  return input.diagnosis.findings.find(({ kind }) => kinds.includes(kind))?.way ?? null;
}

const ACTS: Readonly<Partial<Record<RefusalCode, Act>>> = {
  'held-elsewhere': (view) => typed(view, heldByHand(view)),
  'marker-unreadable': chore('find-marker'),
  'in-step': (view) => start(view) ?? thenRead(view, { of: 'nothing' }),
  'host-key-changed': (view) => nextOfFinding(view, ['host-key-changed']),
  'auth-failed': (view) => nextOfFinding(view, ['auth-failed']),
  'sudo-refused': (view) => nextOfFinding(view, ['sudo-refused']),
  'member-unreachable': (view) => nextOfFinding(view, UNREACHED) ?? chore('reach-member')(view),
  'mixed-binaries': roll,
  'roll-forward': roll,
  'latent-skew': setRows,
  'schema-newer': chore('forward-to-database'),
  'schema-inconsistent': chore('one-version'),
  'local-schema-newer': chore('forward-to-before'),
  'crossing-tracks': chore('forward-to-track'),
  'unknown-version': (view) => explained(view, 'see-measurement'),
  'patch-left-over': chore('move-patch'),
  'recovery-tarball': chore('move-tarball'),
  'lxd-debug': chore('move-debug'),
  'healing-on': (view) => (inPhase(view, 'waiting').length > 0 ? forward(view) : null) ?? chore('bring-back')(view),
  'disk-low': chore('free-space'),
  'clock-skew': chore('set-clocks'),
  'refresh-in-progress': chore('await-snapd'),
  'quorum-lost': (view) => start(view) ?? chore('start-members')(view),
  'upgrade-waiting': (view) => forward(view) ?? chore('wait-minute')(view),
  'self-healing-version': (view) => start(view) ?? chore('wait-minute')(view),
  'somebody-serves': (view) => live(view) ?? typed(view, removeDeadByHand(view)) ?? setRows(view),
  'member-not-dead': (view) => nextOfFinding(view, UNREACHED) ?? explained(view, 'see-member'),
  'several-odd-rows': chore('bring-back-or-follow'),
  'running-differs-from-installed': (view) => explained(view, 'decide-version'),
  'probe-incomplete': chore('wait-seconds'),
  'nobody-crash-loops': (view) => start(view) ?? chore('wait-minute')(view),
  'confirm-stop': ({ input: { cluster } }) => ({
    act: { of: 'keep-running' },
    command: commandTo('recover', cluster.name, { strategy: 'stop-patch-start', instances: 'keep' }),
  }),
  'stop-unsafe': (view) => {
    const strategy = inPhase(view, 'stopped').length > 0 ? 'stop-patch-start' : 'patch-in-place';
    return { act: { of: 'other-plan' }, command: commandTo('recover', view.input.cluster.name, { strategy }) };
  },
  'crash-loop-other-cause': (view) =>
    thenRead(view, { of: 'read-log', members: namesOf(inPhase(view, 'crash-looping', 'waiting')) }),
  'member-pending': chore('end-join'),
  'own-row-missing': chore('check-addresses'),
  'raft-damaged': chore('follow-guide'),
  'inventory-mismatch': chore('name-members'),
  'extension-bump-env': chore('end-bump'),
  'not-clustered': chore('check-host'),
  'lxd-missing': chore('check-host'),
  'base-missing': chore('bring-snaps'),
  'snapd-too-old': chore('bring-snaps'),
  'local-buckets': chore('move-buckets'),
  'zfs-unsupported': chore('update-zfs'),
  'certificate-expired': chore('renew-certificate'),
};
