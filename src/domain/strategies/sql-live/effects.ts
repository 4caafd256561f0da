/** What a person has to know of `sql-live` before approving. */
import { namesOf } from '../../diagnosis/text.ts';
import type { PlanEffects } from '../../plan/effects.ts';
import type { OutageSays, WarningSays } from '../../message-params/plan.ts';
import { untouched, warningsOf } from '../shared/effects.ts';
import { livingAfterSql, requireWriter, wrongRows } from '../shared/live-rows.ts';
import { inPhase, type PlannerView } from '../shared/view.ts';

export function effects(view: PlannerView): PlanEffects {
  const rows = wrongRows(view).map(({ member: { member }, row, count }) => {
    return { member, from: row.apiExtensions, to: count };
  });
  return {
    outage: outageOf(view),
    instances: untouched(view),
    instancesStopped: 0,
    irreversible: [{ code: 'live-rows', rows }],
    rollback: { code: 'live' },
    warnings: [...comesNext(view), ...warningsOf(view)],
  };
}

function outageOf(view: PlannerView): OutageSays {
  const back = livingAfterSql(view).filter(({ phase }) => phase !== 'serving');
  return {
    code: 'live',
    serving: namesOf(inPhase(view, 'serving')),
    writer: requireWriter(view).member,
    back: namesOf(back),
  };
}

function comesNext(view: PlannerView): readonly WarningSays[] {
  const stopped = inPhase(view, 'stopped');
  return [
    ...(view.binary === null ? [{ code: 'still-mixed' } as const] : []),
    ...(stopped.length === 0 ? [] : [{ code: 'stay-stopped', members: namesOf(stopped) } as const]),
  ];
}
