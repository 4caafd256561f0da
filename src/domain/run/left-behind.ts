/** What a run has set on its members and not taken back, as far as its own record tells. */
import type { Plan } from '../plan/plan.ts';
import type { StepKind } from '../plan/step.ts';
import type { RunSays } from '../says/run.ts';
import type { Run } from './run.ts';
import { type RunStep, stepsOf } from './steps.ts';

type StepsOfKind = (kind: StepKind) => readonly RunStep[];

export function leftBy(run: Run): readonly RunSays[] {
  const steps = stepsOf(run);
  const ofKind: StepsOfKind = (kind) => steps.filter(({ call }) => call.kind === kind);
  return [...holdLeft(ofKind), ...healingLeft(run.plan, ofKind), ...splitLeft(run.plan, ofKind)];
}

/** A hold on refreshes. One that was sent and never answered for may be there or not. */
function holdLeft(ofKind: StepsOfKind): readonly RunSays[] {
  const released = ofKind('release-hold')
    .filter(isDone)
    .map(({ member }) => member);
  const sent = ofKind('hold-refreshes').filter((step) => wasSent(step) && !released.includes(step.member));
  return [true, false].flatMap((isSure): readonly RunSays[] => {
    const steps = sent.filter((step) => isDone(step) === isSure);
    return steps.length === 0 ? [] : [{ code: 'refreshes-held', members: steps.map(({ member }) => member), isSure }];
  });
}

/** Automatic healing is off. While members look offline, only a person may put it back. */
function healingLeft({ healingS }: Plan, ofKind: StepsOfKind): readonly RunSays[] {
  if (healingS === undefined || ofKind('healing-back').every(isDone)) return [];
  const setting = [...ofKind('healing-off'), ...ofKind('write-patch')];
  return setting.some(wasSent) ? [{ code: 'healing-left-off', thresholdS: healingS }] : [];
}

/** Some members have the new LXD and others not: those wait for these, and a person decides which way all go. */
function splitLeft({ cluster, rollback }: Plan, ofKind: StepsOfKind): readonly RunSays[] {
  const installing = ofKind('install-staged');
  const have = installing.filter(isDone).map(({ member }) => member);
  const lack = installing.filter((step) => !isDone(step)).map(({ member }) => member);
  const before = typeof rollback === 'string' || rollback.code !== 'old-file' ? [] : rollback.before;
  const revision = before.find((one) => one.revision !== null)?.revision ?? null;
  return have.length === 0 || lack.length === 0 ? [] : [{ code: 'upgrade-split', cluster, have, lack, revision }];
}

function isDone({ record }: RunStep): boolean {
  return record.state === 'done';
}

function wasSent({ record }: RunStep): boolean {
  return record.attempts > 0;
}
