/** How the members of a cluster stand, in the words of a lock screen. Pure. */
import type { Diagnosis } from '../../domain/diagnosis/types.ts';
import type { MemberState } from '../../domain/timeline/timeline.ts';
import { listAll } from '../grammar.ts';

export interface Standing {
  readonly member: string;
  readonly state: MemberState;
}

export function standingsOf({ members }: Diagnosis): readonly Standing[] {
  return members.map(({ member, reachable, phase }) => ({ member, state: reachable ? phase : 'unreachable' }));
}

/** Longer lists are told by their number. */
const MOST_NAMES = 3;

/** `LXD is down on all 3 members`; null where all of them serve. */
export function headlineOf(standings: readonly Standing[]): string | null {
  const silent = standings.filter(({ state }) => state === 'unreachable' || state === 'unknown');
  const away = standings.filter((one) => one.state !== 'serving' && !silent.includes(one));
  const said = [
    ...(away.length === 0
      ? []
      : [`LXD is ${away.every(isWaiting) ? 'not ready' : 'down'} on ${some(away, standings)}`]),
    ...(silent.length === 0 ? [] : [silence(silent, standings)]),
  ];
  return said.length === 0 ? null : said.join(', ');
}

function isWaiting({ state }: Standing): boolean {
  return state === 'waiting';
}

function some(named: readonly Standing[], all: readonly Standing[]): string {
  if (named.length === all.length) return all.length === 1 ? 'its only member' : `all ${all.length} members`;
  return named.length <= MOST_NAMES
    ? listAll(named.map(({ member }) => member))
    : `${named.length} of ${all.length} members`;
}

function silence(silent: readonly Standing[], all: readonly Standing[]): string {
  if (silent.length === all.length && all.length > 1) return 'no member answers';
  return `${some(silent, all)} ${silent.length === 1 ? 'does' : 'do'} not answer`;
}
