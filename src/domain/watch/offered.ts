/**
 * The channel holds another LXD than the members have: an upgrade to plan and, where it comes by itself, trouble ahead. One that comes by
 * itself and counts the same is neither.
 * Pure: from a look and from what snapd said at another time. Not part of the diagnosis: only the watch asks the store, and a look
 * that did not ask must not seem to have seen the warning go.
 */
import { buildOf } from '../diagnosis/text.ts';
import type { Diagnosis, MemberAssessment } from '../diagnosis/types.ts';
import { type Evidence, type Finding, findingOf } from '../finding/finding.ts';
import type { ClusterObservation } from '../observation/observation.ts';
import { findRelease, trackOf, releaseOf, type ReleaseTable } from '../observation/release.ts';
import type { Direction } from '../message-params/offer.ts';
import { commandTo } from '../finding/remediation.ts';
import { type Asked, findAsked, type Follower, followersOf, type OfferMemory } from './offer-memory.ts';

/** A member that does not have it yet. */
type Behind = Follower & MemberAssessment;

interface Head {
  readonly version: string;
  readonly revision: string;
  readonly from: Follower;
  readonly at: number;
}

interface Counted {
  readonly extensions: number;
  readonly schema: number | null;
  readonly hasFix: boolean | null;
  /** The release that has these numbers and that name; null when the build is of none. */
  readonly release: string | null;
  /** Read out of the build on a member; else they are the release's. */
  readonly isMeasured: boolean;
}

export interface OfferedLook {
  readonly observation: ClusterObservation;
  readonly diagnosis: Diagnosis;
  readonly memory: OfferMemory;
  readonly releases: ReleaseTable;
}

export interface Offered {
  readonly finding: Finding;
  /** The same for one revision of one channel, whoever has it already: it is said once. */
  readonly key: string;
}

export function offeredIn(look: OfferedLook): readonly Offered[] {
  return followersOf(look.observation).flatMap((group) => {
    const head = headOf(look.memory, group);
    if (head === null) return [];
    const behind = group.flatMap((one): readonly Behind[] => {
      const assessed = look.diagnosis.members.find(({ member }) => member === one.member);
      return assessed === undefined || one.snap.revision === head.revision ? [] : [{ ...assessed, ...one }];
    });
    const counted = countOf(look, head);
    if (behind.every((one) => isSame(one, counted)) && !behind.some(({ snap }) => snap.held)) return [];
    return [{ finding: warningOf(look, head, counted, behind), key: keyOf(head) }];
  });
}

function keyOf({ from, revision }: Head): string {
  return `newer-in-channel@${from.snap.tracking}:${revision}`;
}

/** What the newest answer named; one that says "up to date" speaks for the member alone that was asked. */
function headOf(memory: OfferMemory, group: readonly Follower[]): Head | null {
  const heads = group.flatMap((from): readonly Head[] => {
    const answer: Asked['answer'] = findAsked(memory, from)?.answer ?? null;
    if (answer?.offer.kind !== 'offered') return [];
    const { version, revision } = answer.offer;
    return [{ version, revision, from, at: answer.at }];
  });
  return heads.toSorted((a, b) => a.at - b.at).at(-1) ?? null;
}

/** Read on a member that has this very build installed, else looked up by the release that its version names; null when neither tells. */
function countOf({ observation, releases }: OfferedLook, { version, revision, from }: Head): Counted | null {
  const release = findRelease(releases, version);
  for (const { facts } of observation.members) {
    const same = facts?.architecture === from.architecture && facts.architecture !== null;
    const binary = same ? facts.binaries.find((one) => one.revision === revision) : undefined;
    if (binary === undefined || binary.extensions === null) continue;
    const { extensions, schema } = binary;
    const named = release?.extensions === extensions ? release : null;
    const hasFix = (release === null ? trackOf(releases, version) : named)?.hasFix ?? null;
    return { extensions, schema, hasFix, release: named?.version ?? null, isMeasured: true };
  }
  return release === null ? null : { ...release, release: release.version, isMeasured: false };
}

function isSame({ installed }: Behind, counted: Counted | null): boolean {
  if (installed === null || counted === null || installed.extensions !== counted.extensions) return false;
  return installed.schema === null || counted.schema === null || installed.schema === counted.schema;
}

function warningOf(look: OfferedLook, head: Head, counted: Counted | null, behind: readonly Behind[]): Finding {
  const { cluster } = look.observation;
  const direction = directionOf(counted, behind);
  return findingOf(
    {
      kind: 'newer-in-channel',
      members: behind.map(({ member }) => member),
      says: {
        channel: channelOf(head),
        release: releaseOf(head.version),
        revision: head.revision,
        counted:
          counted === null
            ? null
            : {
                extensions: counted.extensions,
                hasFix: counted.hasFix,
                assumedOf: counted.isMeasured ? null : counted.release,
              },
        direction,
        raisesSchema: raisesSchema(counted, behind),
        behind: behind.map((one) => ({ member: one.member, has: buildOf(one), isHeld: one.snap.held })),
      },
    },
    {
      severity: behind.every(({ snap }) => snap.held) ? 'info' : 'warning',
      evidence: evidenceOf(head, behind),
      command: FORWARD.has(direction)
        ? commandTo('upgrade', cluster)
        : commandTo('check', cluster, { to: counted?.release ?? head.revision }),
    },
  );
}

/** What nothing is known of is read by the upgrade itself, before anybody approves it. */
const FORWARD: ReadonlySet<Direction> = new Set(['same', 'more', 'newer-schema', 'unknown']);

function raisesSchema(counted: Counted | null, behind: readonly Behind[]): boolean | null {
  const own = counted?.schema ?? null;
  const schemas = behind.map(({ installed }) => installed?.schema ?? null);
  if (own === null || schemas.includes(null)) return null;
  return schemas.some((schema) => schema !== null && schema < own);
}

function directionOf(counted: Counted | null, behind: readonly Behind[]): Direction {
  if (counted === null) return 'unknown';
  const counts = behind.flatMap(({ installed }) => (installed === null ? [] : [installed]));
  if (counts.length < behind.length) return 'unread';
  const own = counted.schema;
  if (counts.some(({ schema }) => schema !== null && own !== null && own < schema)) return 'older-schema';
  if (counts.some(({ extensions }) => extensions > counted.extensions)) return 'fewer';
  if (counts.some(({ extensions }) => extensions < counted.extensions)) return 'more';
  return raisesSchema(counted, behind) === true ? 'newer-schema' : 'same';
}

/** Remote text: named only when it is made of what channels are made of. snapd shortens a long one with `…`. */
function channelOf({ from }: Head): string | null {
  const { tracking } = from.snap;
  return /^[a-z0-9][a-z0-9._/-]{0,60}…?$/i.test(tracking) ? tracking : null;
}

function evidenceOf({ version, revision, from, at }: Head, behind: readonly Behind[]): readonly Evidence[] {
  const says = { shows: 'offered', version, revision, channel: from.snap.tracking } as const;
  return [
    { member: from.member, source: 'snap', at, says },
    ...behind.map(
      ({ member, snap, installed }): Evidence => ({
        member,
        source: 'snap',
        at: null,
        says: {
          shows: 'installed',
          version: snap.version,
          revision: snap.revision,
          extensions: installed?.extensions ?? null,
          held: snap.held,
        },
      }),
    ),
  ];
}
