/** Generates the cases of a scene: each break of each part, and each unreachable member. */
import { err } from '../../../../src/domain/common/result.ts';
import type { MemberObservation } from '../../../../src/domain/observation/observation.ts';
import { UNREACHABLE } from '../../../support/observation/observation.ts';
import type { Scene } from './scenes.ts';
import { type Break, losePart, PROBE_BREAKS } from './silences.ts';

export interface BlindScene extends Scene {
  /** The part, or `ssh`. */
  readonly lost: string;
  readonly how?: Break['how'];
  /** The members on which it is lost. */
  readonly scope: readonly string[];
  readonly title: string;
}

function listScopes({ observation }: Scene): readonly (readonly string[])[] {
  const names = observation.members.filter(({ facts }) => facts !== null).map(({ member }) => member);
  return [...names.map((name) => [name]), names];
}

/** Selects the first and the last member that answer, and one for each other state of a daemon. */
function selectRepresentatives({ observation }: Scene): readonly string[] {
  const reached = observation.members.filter(({ facts }) => facts !== null);
  return reached
    .filter(({ facts }, index) => {
      const isFirstOfState = reached.findIndex((other) => other.facts.ready === facts.ready) === index;
      return isFirstOfState || index === reached.length - 1;
    })
    .map(({ member }) => member);
}

function cutSsh(scene: Scene, scope: readonly string[]): BlindScene {
  const { observation, maintenance, raftLogs } = scene;
  const cut = (list, lost) => list?.map((entry) => (scope.includes(entry.member) ? { ...entry, ...lost } : entry));
  return {
    ...scene,
    lost: 'ssh',
    scope,
    title: `SSH is cut on ${scope.join()}`,
    observation: { ...observation, members: cut(observation.members, { reach: UNREACHABLE, facts: null }) },
    maintenance: cut(maintenance, { facts: err('no answer'), removal: err('no answer') }),
    raftLogs: raftLogs?.filter(({ member }) => !scope.includes(member)),
  };
}

function listChanges({ facts: before }: MemberObservation, { facts: after }: MemberObservation): unknown {
  return Object.keys({ ...before, ...after })
    .filter((fact) => before[fact] !== after[fact])
    .map((fact) => [fact, after[fact]]);
}

function omitText(key: string, value: unknown): unknown {
  return key === 'text' ? undefined : value;
}

/** Breaks that leave the same facts are one case. */
export function listBlindScenes(scene: Scene): readonly BlindScene[] {
  const { observation, parts } = scene;
  const scopes = listScopes(scene);
  const representatives = selectRepresentatives(scene);
  const seen = new Set<string>();
  const broken = PROBE_BREAKS.flatMap((loss) => {
    const blind = observation.members.map((member) => losePart(member, loss, parts?.get(member.member)));
    const key = JSON.stringify(
      blind.map((member, index) => listChanges(observation.members[index], member)),
      omitText,
    );
    if (seen.has(key)) return [];
    seen.add(key);
    const affected = blind.filter((member) => !observation.members.includes(member)).map(({ member }) => member);
    return scopes
      .filter((scope) => scope.length > 1 || representatives.includes(scope[0]))
      .filter((scope) => affected.filter((name) => scope.includes(name)).length >= (scope.length === 1 ? 1 : 2))
      .map((scope) => ({
        ...scene,
        lost: loss.part,
        how: loss.how,
        scope,
        title: `${loss.part} ${loss.how} on ${scope.join()}`,
        observation: {
          ...observation,
          members: observation.members.map((member, index) => (scope.includes(member.member) ? blind[index] : member)),
        },
      }));
  });
  return [...broken, ...scopes.map((scope) => cutSsh(scene, scope))];
}
