/**
 * What is told of a run: why it stands where it does, and what its timeline entries say. A list of these is read in its order, one after
 * the other. Stored with runs and entries, so a code keeps its meaning and its fields only grow; `src/messages/runs/run.ts` makes sentences.
 */
import type { ClusterName, MemberName, RunId } from '../common/ids.ts';
import type { ChangeWindow } from '../observation/cluster.ts';
import type { RefusalCode } from '../plan/refusal.ts';
import type { Strategy } from '../strategies/index.ts';
import type { CountSays } from './access.ts';
import type { ChangedSays } from './changed.ts';
import type { EndSays, StartedOn } from './end.ts';
import type { MisfitSays } from './misfit.ts';
import type { StepSays } from './step.ts';
import type { WayCommand } from '../finding/remediation.ts';

/** Its code says it all. */
type Alone = unknown;

interface StepKey {
  readonly id: string;
  readonly member: MemberName;
}

/** What happens to it, before what explains that. */
interface Events {
  about: { readonly run: RunId };
  stands: {
    readonly run: RunId;
    readonly as:
      | 'paused'
      | 'stale'
      | 'failed'
      | 'aborted'
      | 'aborted-before-start'
      | 'never-started'
      | 'accepted'
      | 'rolled-back';
  };
  ended: { readonly run: RunId; readonly as: 'succeeded' | 'accepted'; readonly seconds: number };
  approved: {
    readonly run: RunId;
    /** The beginning of what was approved. */
    readonly digest: string;
    /** A person's reason for breaking the glass; null where nothing was broken. */
    readonly glass: string | null;
  };
  /** Another approval of a paused run. `by`: the approver's identity; `glass`: as above. */
  reapproved: { readonly run: RunId; readonly digest: string; readonly by: string; readonly glass: string | null };
  refused: {
    readonly run: RunId;
    readonly act: 'approve' | 'reject' | 'vouch';
    readonly reasons: readonly RefusalCode[];
  };
  /** It waits for its moment, ms, which is near. */
  'starts-soon': { readonly run: RunId; readonly at: number };
  'abort-asked': { readonly run: RunId };
  /** While nobody worked on it. */
  'ended-at-rest': { readonly run: RunId; readonly was: string };
  /** `why`: the person's words. */
  rejected: { readonly run: RunId; readonly why: string | null };
  expired: { readonly run: RunId };
  /** No plan was made. */
  /** Without a strategy it was a recovery. */
  'plan-refused': { readonly reasons: readonly RefusalCode[]; readonly strategy?: Strategy };
  drafted: { readonly run: RunId; readonly strategy: Strategy; readonly digest: string };
  /** `needs`: so many approvals, or one that breaks the glass. `why`: the requester's words. */
  'approval-asked': { readonly run: RunId; readonly needs: number | 'glass'; readonly why: string | null };
  'still-waits': { readonly run: RunId; readonly leftMs: number };
  /** Lockstep was started while something was going on; `run`: the one that was not over. */
  'lockstep-started': {
    readonly version: string;
    readonly run: { readonly id: RunId; readonly state: string } | null;
  };
  starts: { readonly run: RunId; readonly strategy: Strategy; readonly stages: number };
  'taken-up': { readonly run: RunId; readonly open: number };
  /** No steps: none was open. */
  resumed: {
    readonly run: RunId;
    readonly by: string;
    readonly verdict: 'retry' | 'done';
    readonly steps: readonly StepKey[];
  };
  'step-sent': StepKey;
  'step-settled': StepKey & { readonly note: StepSays };
  'step-vouched': StepKey & { readonly by: string };
  'stage-done': {
    readonly stage: number;
    readonly of: number;
    readonly title: string;
    readonly members: readonly MemberName[];
  };
  'patch-again': Alone;
  'wait-again': { readonly members: readonly MemberName[] };
  /** Entries that stand in a file now, and no more in the timeline. `hash` is that of the last of them. */
  archived: {
    readonly first: number;
    readonly last: number;
    readonly hash: string;
    readonly file: string;
    readonly sha256: string;
  };
  /** `left`: members on which they could not be removed. */
  pruned: { readonly runs: readonly RunId[]; readonly left: readonly MemberName[] };
}

/** Of a step without success. */
type OpenState = 'pending' | 'started' | 'failed' | 'unknown' | 'done';

/** Why it does not go on, or ended. */
interface Reasons {
  'digest-differs': Alone;
  /** The plan is not the one for the cluster any more. */
  changed: { readonly changed: Exclude<ChangedSays, { readonly of: 'refused' }> };
  /** The remaining steps do not fit the cluster. */
  misfit: { readonly misfit: MisfitSays };
  /** A resume was refused; nothing was sent. */
  'not-resumed': { readonly why: readonly RunSays[] };
  'needs-approval': Alone;
  'ready-to-resume': Alone;
  /** Weaker than `nothing-changed`, for a record that may be incomplete. */
  'no-change-recorded': Alone;
  'other-version': { readonly did: 'drafted' | 'begun'; readonly by: string; readonly now: string };
  'not-configured': { readonly cluster: ClusterName };
  /** `problem`: of the store, in words; null where it was a fault. `wasRunning`: it had begun. */
  'worker-lost': { readonly problem: string | null; readonly wasRunning: boolean };
  'approval-expired': Alone;
  /** It was to start then, ms, and nobody was there to start it. */
  'start-missed': { readonly at: number };
  /** Too few of the approvals that were given count now. */
  'approvals-lapsed': CountSays;
  'outside-window': { readonly cluster: ClusterName; readonly window: ChangeWindow };
  'often-stopped': { readonly times: number };
  /** Written up to 0.1.1: the members were its own until then, ms. */
  'long-down': { readonly until: number };
  /** A step that the member knows and this data directory does not. */
  'unknown-traces': StepKey;
  /** The data directory may be an earlier copy of itself; the problem in words. */
  'earlier-copy': { readonly problem: string };
  /** The data directory was put back from a copy. */
  restored: { readonly was: 'running' | 'approved' | 'paused' | 'awaiting-approval' };
  progress: {
    /** Titles of stages. */
    readonly done: readonly string[];
    readonly ahead: readonly string[];
  };
  'step-open': StepKey & { readonly title: string; readonly state: OpenState; readonly note: StepSays | null };
  /** The patch is gone without effect, and the run has no write left. */
  'patch-spent': { readonly run: RunId; readonly cluster: ClusterName };
  'end-missed': Alone;
  unmet: { readonly unmet: EndSays };
  more: { readonly count: number };
  /** As described; null where that is not known. */
  aborted: { readonly by: string | null; readonly when: 'before-start' | 'under-way' | 'at-rest' };
  'end-accepted': { readonly by: string };
  undone: { readonly by: RunId };
  'nothing-changed': Alone;
}

/** Who has its members. Names of others are as a marker says them; null where it does not. */
interface Markers {
  'held-by': {
    readonly member: MemberName;
    readonly installation: string | null;
    readonly run: string | null;
    readonly by: string | null;
    readonly until: number | null;
  };
  'no-marker': { readonly member: MemberName };
  /** The marker's own reason. */
  'not-marked': { readonly member: MemberName; readonly why: string };
  silent: { readonly member: MemberName };
  'marker-gone': { readonly members: readonly MemberName[] };
  'marker-left': { readonly run: RunId; readonly members: readonly MemberName[] };
  'taken-over': { readonly members: readonly MemberName[]; readonly wasApproved: boolean };
  'lease-expired': { readonly until: number };
  'lease-lost': Alone;
  'others-kept-out': { readonly until: number };
}

/** What it leaves behind. */
interface Leftovers {
  'patch-gone': { readonly run: RunId; readonly member: MemberName };
  'patch-unsure': { readonly run: RunId; readonly member: MemberName; readonly why: StepSays };
  'refreshes-held': { readonly members: readonly MemberName[]; readonly isSure: boolean };
  'healing-left-off': { readonly thresholdS: number };
  /** Of an upgrade: who has the new LXD, and the revision of before. */
  'upgrade-split': {
    readonly cluster: ClusterName;
    readonly have: readonly MemberName[];
    readonly lack: readonly MemberName[];
    readonly revision: string | null;
    /** What the upgrade was asked for. */
    readonly to?: string | null;
    readonly hasEnded?: boolean;
  };
  /** Members that are not back in their cohort yet, and those whose channel was restored without its branch. */
  'settings-left': { readonly cohort: readonly MemberName[]; readonly branch: readonly MemberName[] };
  /** The snap store was left closed on purpose, until its timer opens it. */
  'store-closed': { readonly members: readonly MemberName[] };
  /** On these the store may be closed still. */
  'upgrade-left': { readonly members: readonly MemberName[] };
}

/** How the cluster is at its end. Findings are told by the titles that they had then: their own values may change their form. */
interface Ends {
  'only-file-gone': Alone;
  verified: {
    readonly ready: number;
    readonly all: number;
    /** The member that was given up. */
    readonly without: MemberName | null;
    readonly holdsRefreshes: boolean;
  };
  'healing-back': { readonly thresholdS: number };
  'instances-started': { readonly started: readonly StartedOn[] };
  'not-in-step': { readonly title: string; readonly next: string; readonly command?: WayCommand };
  vouched: { readonly by: string; readonly steps: readonly StepKey[] };
  found: {
    readonly findings: readonly { readonly title: string; readonly severity: string }[];
    /** So many more. */
    readonly more: number;
  };
}

/** What a person can do next. They come last. */
interface Ways {
  /** A verdict on a paused run; null where it is not known whether `done` has anything to be about. */
  decide: { readonly run: RunId; readonly canBeDone: boolean | null };
  /** The paused run waits for an approval. With `isLeaseLost` only new approvals count, and the change window applies. */
  'approve-again': {
    readonly run: RunId;
    readonly isLeaseLost: boolean;
    /** The retry that was refused, and is carried out once the run is approved. */
    readonly retry: { readonly by: string; readonly step: string | null; readonly member: MemberName | null } | null;
  };
  'abort-and-plan': { readonly run: RunId; readonly cluster: ClusterName };
  look: { readonly cluster: ClusterName };
  recover: { readonly cluster: ClusterName };
  /** As an older Lockstep wrote it. */
  'way-text': { readonly text: string };
}

interface Texts {
  /** No strategy in what was stored before upgrades. */
  'draft-again': { readonly cluster: ClusterName; readonly strategy?: Strategy };
  /** A person's reason for a rejection. */
  reason: { readonly text: string };
  /** Made elsewhere, or by an older Lockstep. */
  text: { readonly text: string };
}

export interface RunFacts extends Events, Reasons, Markers, Leftovers, Ends, Ways, Texts {}

export type RunSays<Code extends keyof RunFacts = keyof RunFacts> = {
  readonly [C in Code]: { readonly code: C } & RunFacts[C];
}[Code];

export type WayCode = keyof Ways;
