/**
 * Fakes for the phase of an upgrade that precedes planning: a snap store with a newer LXD, and members that stage it.
 */
import type { AppDeps } from '../../../src/app/context/deps.ts';
import type { ClusterObservation } from '../../../src/domain/observation/observation.ts';
import type { UpdateCheckResult, ClientSession, StagingStatus } from '../../../src/domain/observation/snap-updates.ts';
import { BUILDS, type BuildName } from '../observation/builds.ts';
import { buildBinaryFacts } from '../observation/observation-spec.ts';
import { stagedMemberSpec } from '../observation/staged.ts';

export const SNAP_HASH = 'a'.repeat(64);

export function anAvailableUpdate(build: BuildName): UpdateCheckResult {
  const { version, revision } = BUILDS[build];
  return { kind: 'offered', version, revision };
}

/** Returns the observation as a probe would report it after the build has been staged on all reachable members. */
export function withStaged(observation: ClusterObservation, build: BuildName): ClusterObservation {
  const facts = stagedMemberSpec(build, { sha256: SNAP_HASH, snapdWanted: null, certificateUntil: null }).facts.staged;
  const members = observation.members.map((member) =>
    member.facts === null
      ? member
      : {
          ...member,
          facts: { ...member.facts, staged: facts, binaries: [...member.facts.binaries, buildBinaryFacts(build)] },
        },
  );
  return { ...observation, members };
}

export interface StagingOptions {
  readonly build: BuildName;
  /** Called once the build is staged, so that the test can update what later probes report. */
  readonly onStaged: (build: BuildName) => void;
  readonly sessions?: readonly ClientSession[];
}

/** Creates fake update and staging ports. Staging reports partial progress once and then succeeds on every member. */
export function createFakeStaging({
  build,
  onStaged,
  sessions = [],
}: StagingOptions): Pick<AppDeps, 'offers' | 'stager'> {
  const inProgress: StagingStatus = { kind: 'under-way', bytes: 54_000_000, of: 120_000_000 };
  const ready: StagingStatus = { kind: 'ready', version: BUILDS[build].version, sha256: SNAP_HASH };
  return {
    offers: { read: async () => anAvailableUpdate(build), channels: async () => [] },
    stager: {
      async stage({ revisions, onProgress }) {
        const names = [...revisions.keys()];
        onProgress(new Map(names.map((name, index) => [name, index === 0 ? ready : inProgress])));
        onStaged(build);
        return new Map(names.map((name) => [name, ready]));
      },
      sessions: async () => sessions,
      unstage: async () => [],
    },
  };
}
