/**
 * Members that did not answer. That says nothing about LXD on them: a partition between here and there looks the same as a dead
 * host. What the cluster itself last heard of such a member is told beside it, where somebody's live table shows it.
 */
import { type Evidence, type Finding, findingOf, type Severity } from '../finding/finding.ts';
import type { Reach } from '../observation/observation.ts';
import type { Told } from '../message-params/index.ts';
import { commandTo } from '../finding/remediation.ts';
import type { MemberView, Situation } from './situation.ts';
import { clusterWorks } from './skew.ts';
import { namesOf, sshEvidence } from './text.ts';

/** Above this difference between clocks LXD warns, ages of heartbeats mean nothing, and no change is made; in ms. */
export const CLOCK_LIMIT_MS = 5_000;

/** LXD's default for `cluster.offline_threshold`, in s. */
const OFFLINE_THRESHOLD_S = 20;

export function reachRules(situation: Situation): readonly Finding[] {
  return [...unreachable(situation), ...authFailed(situation), ...hostKeys(situation), ...sudoRefused(situation)];
}

function withReach(situation: Situation, ...kinds: readonly Reach['kind'][]): readonly MemberView[] {
  return situation.members.filter((view) => kinds.includes(view.observation.reach.kind));
}

/** Nobody at all, or nobody who serves, leaves nothing to fall back on. */
function severityOf(situation: Situation): Severity {
  return clusterWorks(situation) ? 'warning' : 'critical';
}

function unreachable(situation: Situation): readonly Finding[] {
  const named = withReach(situation, 'unreachable', 'timed-out', 'lost');
  if (named.length === 0) return [];
  const all = named.length === situation.members.length;
  const heard = all ? [] : named.map((view) => heartbeatOf(situation, view)).filter((one) => one !== null);
  return [
    findingOf(
      {
        kind: 'member-unreachable',
        members: namesOf(named),
        says: { isEverybody: all, heard: heard.map(({ says }) => says) },
      },
      {
        severity: severityOf(situation),
        evidence: [...named.map(sshEvidence), ...heard.map(({ evidence }) => evidence)],
        command: commandTo('status', situation.cluster),
      },
    ),
  ];
}

type Heard = Told<'member-unreachable'>['says']['heard'][number];

/** What a live table says of the last heartbeat of a member that we can't reach ourselves. */
function heartbeatOf(situation: Situation, view: MemberView): { says: Heard; evidence: Evidence } | null {
  const rows = situation.rows;
  const age = heartbeatAgeMs(situation, view);
  if (rows === null || age === null) return null;
  const agoS = Math.max(0, Math.round(age / 1000));
  return {
    says: { member: view.member, agoS, isLost: age > offlineThresholdMs(situation) },
    evidence: {
      member: view.member,
      source: 'row',
      at: rows.at,
      says: { shows: 'heartbeat', of: view.member, agoS, reader: rows.member, thresholdS: null },
    },
  };
}

/**
 * Age of the member's heartbeat when the live table was read; null without one, and where the members' clocks differ. The leader
 * writes heartbeats with its own clock and who leads is not known here, so the middle of the members' clocks stands for it.
 */
export function heartbeatAgeMs(situation: Situation, view: MemberView): number | null {
  const rows = situation.rows;
  const beat = view.row?.heartbeatMs ?? null;
  if (rows === null || rows.source !== 'live' || beat === null) return null;
  const offsets = situation.reached.flatMap((one) => one.facts.clockOffsetMs ?? []).toSorted((a, b) => a - b);
  const first = offsets[0] ?? 0;
  if ((offsets.at(-1) ?? 0) - first > CLOCK_LIMIT_MS) return null;
  return rows.at + (offsets[Math.floor(offsets.length / 2)] ?? 0) - beat;
}

export function offlineThresholdMs(situation: Situation): number {
  const set = situation.reached
    .map((view) => view.facts.settings?.offlineThresholdS ?? null)
    .find((one) => one !== null);
  return (set ?? OFFLINE_THRESHOLD_S) * 1000;
}

function authFailed(situation: Situation): readonly Finding[] {
  const named = withReach(situation, 'auth-failed');
  return refused(named, { kind: 'auth-failed', members: namesOf(named), says: {} }, severityOf(situation));
}

function sudoRefused(situation: Situation): readonly Finding[] {
  const named = withReach(situation, 'sudo-refused');
  return refused(named, { kind: 'sudo-refused', members: namesOf(named), says: {} }, severityOf(situation));
}

function hostKeys(situation: Situation): readonly Finding[] {
  return (['changed', 'revoked', 'unknown', 'known-hosts-unreadable'] as const).flatMap((reason) => {
    const named = situation.members.filter((view) => {
      const { reach } = view.observation;
      return reach.kind === 'host-key-refused' && reach.reason === reason;
    });
    const isGrave = reason === 'changed' || reason === 'revoked';
    const told = { kind: 'host-key-changed', members: namesOf(named), says: { reason } } as const;
    return refused(named, told, isGrave ? 'critical' : severityOf(situation));
  });
}

function refused(named: readonly MemberView[], told: Told, severity: Severity): readonly Finding[] {
  if (named.length === 0) return [];
  return [findingOf(told, { severity, evidence: named.map(sshEvidence), command: commandTo('doctor') })];
}
