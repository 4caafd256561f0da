/** What a run has set on its members and not taken back, as far as its own record tells. */
import type { Plan } from '../plan/plan.ts';
import type { StepKind } from '../plan/step.ts';
import type { RunSays } from '../message-params/run.ts';
import type { Run, StepRecord } from './run.ts';
import { type RunStep, stepsOf } from './steps.ts';
import type { MemberName } from '../common/ids.ts';

type StepsOfKind = (kind: StepKind) => readonly RunStep[];

/** `isEnding`: the run can no longer be retried or aborted, so neither is suggested. */
export function leftBy(run: Run, { isEnding }: { readonly isEnding: boolean }): readonly RunSays[] {
  const steps = stepsOf(run);
  const ofKind: StepsOfKind = (kind) => steps.filter(({ call }) => call.kind === kind);
  return [
    ...holdLeft(ofKind, { isEnding }),
    ...healingLeft(run.plan, ofKind),
    ...splitLeft(run.plan, ofKind).map((says) => (isEnding ? { ...says, hasEnded: true } : says)),
    ...leftByTidying(ofKind('tidy-upgrade').map(({ record }) => record)),
  ];
}

/** An installation was sent, whatever its outcome, and not all are done: the members may have different versions. */
export function isPartlyInstalled(run: Run): boolean {
  const installing = stepsOf(run).filter(({ call }) => call.kind === 'install-staged');
  return installing.some(wasSent) && !installing.every(isDone);
}

/** From the members' answers to `tidy-upgrade`. */
export function leftByTidying(answers: readonly Pick<StepRecord, 'member' | 'note'>[]): readonly RunSays[] {
  const saying = (key: string, value: string): readonly MemberName[] =>
    answers.filter(({ note }) => note?.code === 'answer' && note.values[key] === value).map(({ member }) => member);
  const [closed, cohort, branch] = [saying('store', 'closed'), saying('cohort', 'left'), saying('branch', 'lost')];
  return [
    ...(closed.length === 0 ? [] : [{ code: 'store-closed', members: closed } as const]),
    ...(cohort.length + branch.length === 0 ? [] : [{ code: 'settings-left', cohort, branch } as const]),
  ];
}

/** A hold on refreshes. One that was sent and never answered for may be there or not. An upgrade ends it where it installed nothing. */
function holdLeft(ofKind: StepsOfKind, { isEnding }: { readonly isEnding: boolean }): readonly RunSays[] {
  const untouched = isEnding ? ofKind('install-staged').filter((step) => !wasSent(step)) : [];
  const released = [...ofKind('release-hold').filter(isDone), ...untouched].map(({ member }) => member);
  const sent = ofKind('hold-refreshes').filter((step) => wasSent(step) && !released.includes(step.member));
  return [true, false].flatMap((isSure): readonly RunSays[] => {
    const steps = sent.filter((step) => isDone(step) === isSure);
    return steps.length === 0 ? [] : [{ code: 'refreshes-held', members: steps.map(({ member }) => member), isSure }];
  });
}

/** Automatic healing is off. While members look offline, only a person may put it back. */
function healingLeft({ healingS }: Plan, ofKind: StepsOfKind): readonly RunSays[] {
  if (healingS === undefined || ofKind('healing-back').some(isDone)) return [];
  const setting = [...ofKind('healing-off'), ...ofKind('write-patch')];
  return setting.some(wasSent) ? [{ code: 'healing-left-off', thresholdS: healingS }] : [];
}

/** Some members have the new LXD and others not: those wait for these, and a person decides which way all go. */
function splitLeft({ cluster, rollback, to }: Plan, ofKind: StepsOfKind): readonly RunSays<'upgrade-split'>[] {
  const installing = ofKind('install-staged');
  const have = installing.filter(isDone).map(({ member }) => member);
  const lack = installing.filter((step) => !isDone(step)).map(({ member }) => member);
  const before = typeof rollback === 'string' || rollback.code !== 'old-file' ? [] : rollback.before;
  const revision = before.find((one) => one.revision !== null)?.revision ?? null;
  return have.length === 0 || lack.length === 0
    ? []
    : [{ code: 'upgrade-split', cluster, have, lack, revision, to: to ?? null }];
}

function isDone({ record }: RunStep): boolean {
  return record.state === 'done';
}

function wasSent({ record }: RunStep): boolean {
  return record.attempts > 0;
}
