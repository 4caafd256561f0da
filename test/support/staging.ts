/** A store that has a newer LXD, and members that take it: what an upgrade asks for before there is a plan. */
import type { AppDeps } from '../../src/app/context/deps.ts';
import type { ClusterObservation } from '../../src/domain/observation/observation.ts';
import type { UpdateCheckResult } from '../../src/domain/observation/offer.ts';
import type { ClientSession, StagingStatus } from '../../src/domain/observation/staging.ts';
import { BUILDS, type BuildName } from './builds.ts';
import { binaryOf } from './observation-spec.ts';
import { staged } from './staged.ts';

export const SNAP_HASH = 'a'.repeat(64);

export function offered(build: BuildName): UpdateCheckResult {
  const { version, revision } = BUILDS[build];
  return { kind: 'offered', version, revision };
}

/** As a look sees members on which that build lies ready. */
export function withStaged(observation: ClusterObservation, build: BuildName): ClusterObservation {
  const facts = staged(build, { sha256: SNAP_HASH, snapdWanted: null, certificateUntil: null }).facts.staged;
  const members = observation.members.map((one) =>
    one.facts === null
      ? one
      : { ...one, facts: { ...one.facts, staged: facts, binaries: [...one.facts.binaries, binaryOf(build)] } },
  );
  return { ...observation, members };
}

export interface StagingOptions {
  readonly build: BuildName;
  /** The members look different once it lies ready. */
  readonly onStaged: (build: BuildName) => void;
  readonly sessions?: readonly ClientSession[];
}

/** Every member is half way, and then has it. */
export function aStaging({ build, onStaged, sessions = [] }: StagingOptions): Pick<AppDeps, 'offers' | 'stager'> {
  const half: StagingStatus = { kind: 'under-way', bytes: 54_000_000, of: 120_000_000 };
  const ready: StagingStatus = { kind: 'ready', version: BUILDS[build].version, sha256: SNAP_HASH };
  return {
    offers: { read: async () => offered(build), channels: async () => [] },
    stager: {
      async stage({ revisions, onProgress }) {
        const names = [...revisions.keys()];
        onProgress(new Map(names.map((name, index) => [name, index === 0 ? ready : half])));
        onStaged(build);
        return new Map(names.map((name) => [name, ready]));
      },
      sessions: async () => sessions,
      unstage: async () => [],
    },
  };
}
