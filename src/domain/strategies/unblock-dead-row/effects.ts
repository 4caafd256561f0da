/** What a person has to know before a dead member's row is changed: above all what has to become of that member afterwards. */
import { namesOf } from '../../diagnosis/text.ts';
import type { GivenUp, PlanEffects } from '../../plan/effects.ts';
import { runningOn, warningsOf } from '../shared/effects.ts';
import { healingOf } from '../shared/healing.ts';
import type { PlannerView } from '../shared/view.ts';
import { deadRowView, raises, requireDead } from './dead.ts';

export function effects(whole: PlannerView): PlanEffects {
  const view = deadRowView(whole);
  const { member: dead, row, binary } = requireDead(view);
  return {
    outage: { code: 'without-dead', down: namesOf(view.reached), dead },
    instances: { code: 'untouched', running: runningOn(whole), dead },
    instancesStopped: 0,
    irreversible: [
      { code: 'dead-row', member: dead, from: row.apiExtensions, to: binary.extensions },
      { code: 'follow-up' },
    ],
    rollback: { code: 'dead-row', dead },
    warnings: [
      { code: 'maybe-alive', dead },
      ...(healingOf(view) === null ? [] : [{ code: 'healed-elsewhere', dead } as const]),
      ...warningsOf(whole),
    ],
  };
}

export function givenUpIn(whole: PlannerView): GivenUp {
  const view = deadRowView(whole);
  const { member, row, binary } = requireDead(view);
  return {
    member,
    rowId: row.id,
    extensions: binary.extensions,
    followUp: {
      code: 'remove-or-match',
      living: namesOf(view.reached),
      version: binary.version,
      records: raises(view) ? null : row.apiExtensions,
    },
  };
}
