/**
 * Parses the persisted monitoring state. Unreadable values fall back to defaults, which at worst repeats a notification.
 */
import * as z from 'zod';
import { parseJson } from '../../domain/common/json.ts';
import {
  type Condition,
  INITIAL_WATCH_STATE,
  type WatchState,
  listFiringAlerts,
  NOTICE_LEVELS,
  type Notice,
} from '../../domain/watch/watch-state.ts';
import { lenientArray, STORED_PROBLEM_ID, STORED_MEMBER } from '../context/stored-schemas.ts';
import { isAdvisory, getProblemTraits } from '../../domain/finding/finding-kinds.ts';
import { HOST_DOWN } from '../../domain/finding/subjects.ts';
import { META_KEYS } from '../../ports/meta-keys.ts';
import type { ClusterName } from '../../domain/common/ids.ts';
import type { Store } from '../../ports/store.ts';

const TIMESTAMP = z.number().nullable().catch(null);
const COUNT = z.number().catch(0);
const STRINGS = lenientArray(z.string()).catch([]);

const LIFE_CYCLE = {
  state: z.enum(['pending', 'firing', 'resolved']),
  since: z.number(),
  clearedAt: TIMESTAMP,
  starts: lenientArray(z.number()),
  isFlapping: z.boolean(),
};

const NOTICE = z.object({
  ...STORED_PROBLEM_ID,
  ...LIFE_CYCLE,
  level: z.enum(NOTICE_LEVELS),
  occurrence: TIMESTAMP,
  extent: z.number().optional(),
  worse: z.object({ since: z.number(), extent: z.number() }).optional(),
  firedAt: z.number().optional(),
  retold: z.array(z.number()).optional(),
  title: z.string().optional(),
  isLegacy: z.literal(true).optional(),
});

const STATE = z.object({
  lastGood: TIMESTAMP,
  notices: lenientArray(NOTICE).catch([]),
  badSince: TIMESTAMP,
  goodSince: TIMESTAMP,
  aheadSince: TIMESTAMP,
  flaps: COUNT,
  onSince: TIMESTAMP,
  /** Up to 0.3.0: the keys of the alerts that were sent. */
  told: STRINGS.optional(),
  /** In 0.4.0. */
  alerts: lenientArray(z.object({ key: z.string(), ...LIFE_CYCLE })).catch([]),
  /** Up to 0.4.0: when the warnings that were sent have cleared, by key. */
  warned: z.record(z.string(), TIMESTAMP).catch({}),
});

export async function findWatchState(store: Pick<Store, 'getMeta'>, cluster: ClusterName): Promise<WatchState> {
  return parseWatchState(await store.getMeta(META_KEYS.watchState(cluster)));
}

export function parseWatchState(text: string | null): WatchState {
  const stored = STATE.safeParse(parseJson(text)).data;
  if (stored === undefined) return INITIAL_WATCH_STATE;
  const { told, alerts, warned, ...state } = stored;
  const sent = { state: 'firing', since: state.badSince ?? 0, clearedAt: null, starts: [], isFlapping: false } as const;
  const legacy = [
    ...(told ?? []).flatMap((key) => toLegacyNotices(key, 'alert', sent)).flatMap(withOutage),
    // Several of them can become one notice, of which the last counts.
    ...alerts
      .toSorted((a, b) => Number(a.state === 'firing') - Number(b.state === 'firing'))
      .flatMap(({ key, ...lifeCycle }) => toLegacyNotices(key, 'alert', lifeCycle)),
    ...Object.entries(warned).flatMap(([key, clearedAt]) => toLegacyNotices(key, 'warning', { ...sent, clearedAt })),
  ];
  return {
    ...state,
    notices: [...state.notices, ...withLostHosts(withoutAssumedOutages(legacy))],
    badSince: told?.length === 0 ? null : state.badSince,
  };
}

/** A key is `KIND`, `KIND@MEMBER,MEMBER` with an optional `:down`, or `newer-in-channel@CHANNEL:REVISION`. */
function toLegacyNotices(
  key: string,
  level: Condition['level'],
  lifeCycle: Pick<Notice, keyof typeof LIFE_CYCLE>,
): readonly Notice[] {
  const [name, rest = ''] = key.split('@');
  const kind = STORED_PROBLEM_ID.kind.safeParse(name).data;
  if (kind === undefined) return [];
  const notice = { ...lifeCycle, kind, member: null, subject: null, level, occurrence: null };
  if (kind === 'newer-in-channel') return [{ ...notice, subject: rest, level: 'offer' }];
  if (rest === '' || getProblemTraits(kind).isClusterWide) return [{ ...notice, isLegacy: true }];
  const [names = '', suffix] = rest.split(':');
  return lenientArray(STORED_MEMBER)
    .parse(names.split(','))
    .flatMap((member) => [
      { ...notice, member, isLegacy: true },
      ...(suffix === 'down' ? [{ ...notice, member, subject: HOST_DOWN }] : []),
    ]);
}

function withOutage(notice: Notice): readonly Notice[] {
  const isOutage = notice.member !== null && notice.kind !== 'outage' && !isAdvisory(notice.kind);
  return isOutage ? [notice, { ...notice, kind: 'outage', subject: null }] : [notice];
}

/** Those versions stored an outage for every member while Lockstep's own link was cut. */
function withoutAssumedOutages(notices: readonly Notice[]): readonly Notice[] {
  const causes = listFiringAlerts({ notices }).filter(({ kind }) => kind !== 'outage');
  const isOutOfSight =
    causes.length > 1 && causes.every(({ kind, subject }) => kind === 'member-unreachable' && subject === null);
  return isOutOfSight ? notices.filter(({ kind }) => kind !== 'outage') : notices;
}

/** The alert about a lost quorum has named the hosts that are missing. */
function withLostHosts(notices: readonly Notice[]): readonly Notice[] {
  const firing = listFiringAlerts({ notices });
  if (!firing.some(({ kind }) => kind === 'quorum-lost')) return notices;
  const missing = firing.filter(({ kind }) => kind === 'member-unreachable');
  return [...notices, ...missing.map((one) => ({ ...one, subject: HOST_DOWN, isLegacy: undefined }))];
}

export function serializeWatchState(state: WatchState): string {
  return JSON.stringify(state);
}
