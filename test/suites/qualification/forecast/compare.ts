/** Compares what Lockstep said with what was found on the members. Each function returns one line per wrong case. */
import { isDeepStrictEqual } from 'node:util';
import type { RemoveTypes } from '../../../../src/domain/plan/operations/removal.ts';
import { has } from './cases.ts';
import type { RecordedCase, RecordedEvacuation, RecordedRemoval } from './recording.ts';

/** The part of the answer of `ok-to-stop` that is about instances. */
export interface Forecast {
  readonly refusals: readonly string[];
  readonly instances: readonly { project: string; name: string; fate: string; text: string }[];
}

type EvacuatedCase = RecordedEvacuation['cases'][number];

export function compareEvacuation(member: string, seen: RecordedEvacuation, forecast: Forecast): readonly string[] {
  const isRefused = forecast.refusals.length > 0;
  if (seen.cases.length > 1 && (isRefused || seen.error !== null)) {
    return [
      `an evacuation of several cases proves nothing if it is refused (${forecast.refusals.join()}) or fails (${seen.error})`,
    ];
  }
  return seen.cases.flatMap((one) => {
    const harm = findHarm(member, one) ?? seen.error;
    const said = forecast.instances.find(({ project, name }) => project === one.project && name === one.name);
    if (isRefused ? harm !== null : harm === null && said !== undefined && cameTrue(member, one, said)) return [];
    const { evacuated, restored } = one;
    const promise = isRefused ? `refused with ${forecast.refusals.join()}` : `said "${said?.text}"`;
    return [`${label(one)}: ${promise}, but found ${JSON.stringify({ harm, evacuated, restored })}`];
  });
}

function findHarm(member: string, { evacuated, restored }: EvacuatedCase): string | null {
  if (evacuated.at === null || restored.at === null) return 'deleted';
  if (evacuated.runs.includes(member)) return 'left running';
  const lacks = evacuated.lacks ?? restored.lacks;
  return lacks === undefined ? null : `lost its ${lacks.join()}`;
}

/** The restore must also bring the instance back, in the state in which it ran in between. */
function cameTrue(member: string, one: EvacuatedCase, { fate, text }: Forecast['instances'][number]): boolean {
  const { traits, evacuated, restored } = one;
  const wasRunning = !has(traits, 'stopped');
  const isMoved = evacuated.at !== member;
  const runs = evacuated.runs.length > 0;
  if (!isDeepStrictEqual(evacuated.runs, runs ? [evacuated.at] : [])) return false;
  if (restored.at !== member || !isDeepStrictEqual(restored.runs, wasRunning || runs ? [member] : [])) return false;
  if (!wasRunning) return isMoved ? fate === 'moved' && runs === text.includes('started') : fate === 'unaffected';
  if (!isMoved) return fate === 'stopped' && matchesStop(one, text);
  if (evacuated.process === 'incoming') return fate === 'live-migrated' && restored.process === 'incoming';
  return fate === 'migrated' && runs && has(traits, 'on-ceph') !== text.includes('copied');
}

/** An ordinary stop is forced after a timeout, which the lab's frozen containers run into. */
function matchesStop({ traits, evacuated: { stop } }: EvacuatedCase, text: string): boolean {
  const said = /force-stop/.test(text) ? 'forced' : /stateful-stop/.test(text) ? 'stateful' : 'clean';
  if (said === 'clean' && has(traits, 'frozen')) return stop !== 'stateful';
  return stop === undefined ? said !== 'stateful' : stop === said;
}

export type RemovalForecast = Pick<RemoveTypes['details'], 'rescued' | 'abandoned' | 'lost'>;

export function compareRemoval({ cases }: RecordedRemoval, forecast: RemovalForecast): readonly string[] {
  return cases.flatMap((one) => {
    const { traits, removed, refusals } = one;
    const own = one.project === 'default' ? one.name : `${one.project}/${one.name}`;
    const isLost = (kind: string, name: string): boolean =>
      forecast.lost.some((group) => group.kind === kind && group.names.some((entry) => entry.split(' ')[0] === name));
    const rescue = forecast.rescued.find(({ project, name }) => project === one.project && name === one.name);
    const said = {
      at: isLost('instance', own) ? null : rescue?.to,
      runs: rescue?.after === 'started' ? [rescue.to] : [],
      lacks: [
        ...(isLost('instance-snapshot', `${own}/snap`) ? ['snapshot'] : []),
        ...(isLost('instance-backup', `${own}/daily`) ? ['backup'] : []),
        ...(isLost('volume', one.name) && !has(traits, 'volume-on-each-member') ? ['volume'] : []),
      ],
    };
    const isShared = has(traits, 'on-ceph', 'on-recorded-ceph', 'on-recorded-lvm');
    const isNeedlessLoss = isShared && removed.at === null && (refusals === undefined || refusals.includes(''));
    const found = { at: removed.at, runs: removed.runs, lacks: removed.lacks ?? [] };
    if (isDeepStrictEqual(said, found) && !isNeedlessLoss) return [];
    return [`${label(one)}: said ${JSON.stringify(said)}, but found ${JSON.stringify({ ...found, refusals })}`];
  });
}

function label({ name, traits }: RecordedCase): string {
  return `${name} [${traits.join(' ')}]`;
}
