/** Every kind of finding, and what it means for those who decide. Findings of one severity are shown in the order of the table. */
import type { RefusalCode } from '../plan/refusal.ts';

interface KindTraits {
  /**
   * `story`: may be why a member does not serve. `trouble`: never why, but worth an incident while its member is down. `remark`: about a
   * host, or about work under way, and worth no incident by itself.
   */
  readonly role: 'story' | 'trouble' | 'remark';
  /** No change of the database while it lasts, and the code that says so. */
  readonly refusal?: RefusalCode;
  /** A move to another LXD would not end it, or can't be judged while it hides what the move would do. */
  readonly settleFirst?: true;
  /** `always`: said as mere information too, since everything is prepared for trouble. `never`: somebody is at work there and knows it. */
  readonly watch?: 'always' | 'never';
  /** Part of what a refresh that goes from member to member looks like on its way. */
  readonly rolling?: true;
  /** The cluster is out of step while it holds, also when every member serves. */
  readonly outOfStep?: true;
  /** Lockstep does not get at what is wrong, so that no recovery can be offered for it. */
  readonly recoverable?: false;
}

const TRAITS = {
  'in-step': { role: 'story' },
  'database-silent': { role: 'story', refusal: 'probe-incomplete', settleFirst: true },
  'crash-loop-other-cause': { role: 'story', refusal: 'crash-loop-other-cause', settleFirst: true },
  'stale-counter': { role: 'story', outOfStep: true },
  'stale-counter-while-serving': { role: 'story', outOfStep: true },
  'mixed-binaries': { role: 'story', refusal: 'mixed-binaries', rolling: true, outOfStep: true },
  'latent-skew': { role: 'story', outOfStep: true },
  'upgrade-waiting': { role: 'story', rolling: true, outOfStep: true },
  'schema-newer': { role: 'story', refusal: 'schema-newer', outOfStep: true },
  'same-count-different-version': { role: 'remark', refusal: 'mixed-binaries', watch: 'always', rolling: true },
  'self-healing-version': { role: 'story', rolling: true, outOfStep: true },
  'inventory-mismatch': { role: 'story', refusal: 'inventory-mismatch', settleFirst: true },
  'quorum-lost': { role: 'story', settleFirst: true, rolling: true, outOfStep: true },
  'heartbeat-stale': { role: 'remark', rolling: true },
  'daemon-down': { role: 'story', rolling: true },
  'socket-missing': { role: 'story', rolling: true },
  'member-unreachable': { role: 'story', refusal: 'member-unreachable', recoverable: false },
  'auth-failed': { role: 'story', refusal: 'auth-failed', recoverable: false },
  'host-key-changed': { role: 'story', refusal: 'host-key-changed', recoverable: false },
  'sudo-refused': { role: 'story', refusal: 'sudo-refused', recoverable: false },
  'lxd-missing': { role: 'story', refusal: 'lxd-missing', settleFirst: true, recoverable: false },
  'not-clustered': { role: 'story', refusal: 'not-clustered', settleFirst: true, recoverable: false },
  'member-evacuated': { role: 'remark' },
  'member-pending': { role: 'story', refusal: 'member-pending', settleFirst: true },
  'clock-skew': { role: 'remark', refusal: 'clock-skew' },
  'patch-left-over': { role: 'remark', refusal: 'patch-left-over', settleFirst: true },
  'refresh-in-progress': {
    role: 'remark',
    refusal: 'refresh-in-progress',
    settleFirst: true,
    watch: 'never',
    rolling: true,
  },
  'auto-refresh-not-held': { role: 'remark', watch: 'always' },
  'disk-low': { role: 'remark', refusal: 'disk-low' },
  'probe-incomplete': { role: 'story', settleFirst: true, rolling: true, recoverable: false },
  'unknown-version': { role: 'trouble', refusal: 'unknown-version', settleFirst: true },
  'running-differs-from-installed': { role: 'story', refusal: 'running-differs-from-installed', rolling: true },
  'dead-row-blocks': { role: 'story', outOfStep: true },
  'refresh-blocked-by-lxd': { role: 'remark', rolling: true },
  'schema-inconsistent': { role: 'story', refusal: 'schema-inconsistent', settleFirst: true, outOfStep: true },
  'local-schema-newer': { role: 'story', refusal: 'local-schema-newer', outOfStep: true },
  'own-row-missing': { role: 'story', refusal: 'own-row-missing', settleFirst: true },
  'raft-damaged': { role: 'story', refusal: 'raft-damaged', settleFirst: true },
  'healing-on': { role: 'remark' },
  'lxcfs-dead': { role: 'trouble' },
  'unit-failed-or-disabled': { role: 'story' },
  'lxd-debug': { role: 'trouble', refusal: 'lxd-debug', settleFirst: true },
  'recovery-tarball': { role: 'remark', refusal: 'recovery-tarball', settleFirst: true },
  'extension-bump-env': { role: 'trouble', refusal: 'extension-bump-env', settleFirst: true },
  'not-a-snap': { role: 'trouble', refusal: 'not-a-snap', settleFirst: true, recoverable: false },
  'held-elsewhere': { role: 'remark', watch: 'never' },
  'marker-unreadable': { role: 'remark' },
  'newer-in-channel': { role: 'story' },
  'name-outdated': { role: 'story', refusal: 'inventory-mismatch', settleFirst: true },
  'channel-differs': { role: 'story' },
  'raft-node-left-over': { role: 'story', refusal: 'inventory-mismatch', settleFirst: true },
  'refresh-failed': { role: 'remark' },
  'reboot-due': { role: 'remark' },
  'channel-mismatch': { role: 'remark' },
  'store-closed': { role: 'remark' },
} as const satisfies Record<string, KindTraits>;

export type FindingKind = keyof typeof TRAITS;

export const FINDING_KINDS: readonly FindingKind[] = Object.keys(TRAITS).filter(isKnown);

function isKnown(kind: string): kind is FindingKind {
  return Object.hasOwn(TRAITS, kind);
}

/** A timeline that a later version wrote may name a kind that is not in the table. */
export function traitsOf(kind: FindingKind): KindTraits {
  return isKnown(kind) ? TRAITS[kind] : { role: 'story' };
}
