/**
 * Generators for the commands of a model-based test sequence. Commands that drive the engine are weighted higher than
 * clicks on an idle run.
 */
import fc from 'fast-check';
import { FAILPOINTS } from '../../../src/engine/failpoints.ts';
import {
  abort,
  approve,
  crashRepeatedly,
  crashAfterSending,
  draft,
  draftRollback,
  endProcess,
  openGates,
  openGatesUntil,
  clickButton,
  reject,
  resume,
  concurrently,
  waitFor,
  EXPIRES_MS,
  MAX_GATES,
  type Command,
} from './commands.ts';
import { FAULTS } from './members.ts';
import type { Scenario } from './scenarios.ts';
import {
  backUp,
  makeChecksInconclusive,
  jumpClock,
  loseLease,
  reload,
  restore,
  changeMember,
  setChatState,
  reviveMember,
  releaseForeignLease,
  acquireForeignLease,
  injectFault,
  rollBack,
  setHealing,
} from './world-commands.ts';

const PEOPLE = ['alice', 'bob', 'carol', 'dave', 'eve', 'frank'] as const;

const person = fc.constantFrom(...PEOPLE);
const operator = fc.constantFrom('alice', 'dave');
const line = fc.constantFrom('approve --no-wait', 'reject no', 'abort', 'resume retry', 'resume done', 'recover prod');
export const STEP_KINDS = [
  'back-up',
  'stop-not-ready',
  'write-patch',
  'await-patch-consumed',
  'start',
  'await-ready',
  'run-sql',
  'refresh',
  'remove-patch',
  'healing-off',
  'healing-back',
] as const;

const RECOVER_ARGS = [
  '',
  '--strategy patch-in-place',
  '--strategy stop-patch-start',
  '--strategy planned-downgrade --to 5.21.2',
  '--strategy align-revision',
  '--strategy align-revision --to 5.21.2',
] as const;

const version = fc.oneof(
  { weight: 6, arbitrary: fc.constant('0.1.0') },
  { weight: 1, arbitrary: fc.constant('0.2.0') },
);

const APPROVALS: readonly Command[] = [approve('bob', false), approve('carol', false), approve('frank', true)];
const START_COMMANDS: readonly Command[] = [draft('alice'), ...APPROVALS];

/** Aborts a run and leaves its patch file on a member that was unreachable during cleanup. */
const ABORTED: readonly Command[] = [
  ...START_COMMANDS,
  openGatesUntil('exec await-patch-consumed', 0),
  makeChecksInconclusive(9),
  abort('alice'),
  injectFault('lost-before', 0),
  injectFault('unreachable', 0),
  openGates(MAX_GATES, 0),
  makeChecksInconclusive(0),
];

/**
 * Returns two command lists for a scenario: a setup that runs without random faults, and the commands that start a run,
 * so that most sequences reach the engine.
 */
export function getOpeningCommands({ undoes }: Scenario): readonly [readonly Command[], readonly Command[]] {
  if (undoes === undefined) return [[], START_COMMANDS];
  const before = undoes === 'aborted' ? ABORTED : [...START_COMMANDS, openGates(MAX_GATES, 0), openGates(MAX_GATES, 0)];
  return [before, [draftRollback('alice'), ...APPROVALS]];
}

export const COMMANDS: readonly fc.Arbitrary<Command>[] = [
  operator.map((who) => draft(who)),
  fc.tuple(operator, fc.constantFrom(...RECOVER_ARGS)).map(([who, args]) => draft(who, args)),
  operator.map(draftRollback),
  person.map((who) => approve(who, false)),
  fc.constantFrom('bob', 'carol', 'dave').map((who) => approve(who, false)),
  person.map((who) => approve(who, true)),
  person.map(reject),
  person.map(abort),
  fc.tuple(operator, fc.constantFrom('retry', 'done')).map(([who, decision]) => resume(who, decision)),
  fc.tuple(operator, fc.constantFrom('retry', 'done')).map(([who, decision]) => resume(who, decision)),
  fc.tuple(person, fc.nat(6)).map(([who, nth]) => clickButton(who, nth)),
  fc.array(fc.tuple(person, line), { minLength: 2, maxLength: 3 }).map(concurrently),
  fc.tuple(fc.integer({ min: 1, max: 6 }), fc.nat(2)).map(([steps, pick]) => openGates(steps, pick)),
  fc.tuple(fc.integer({ min: 5, max: 60 }), fc.nat(2)).map(([steps, pick]) => openGates(steps, pick)),
  fc.tuple(fc.integer({ min: 5, max: 60 }), fc.nat(2)).map(([steps, pick]) => openGates(steps, pick)),
  fc
    .tuple(fc.constantFrom(...FAILPOINTS, 'look', 'probe', 'sleep'), fc.nat(2))
    .map(([point, pick]) => openGatesUntil(point, pick)),
  fc
    .tuple(fc.constantFrom(...FAILPOINTS, 'look', 'probe', 'sleep'), fc.nat(2))
    .map(([point, pick]) => openGatesUntil(point, pick)),
  fc
    .tuple(fc.constantFrom(...STEP_KINDS), fc.option(fc.constantFrom(...FAULTS)), version)
    .map(([kind, what, code]) => crashAfterSending(kind, what, code)),
  fc.constant(openGates(MAX_GATES, 0)),
  fc.constantFrom(1_000, 60_000, 450_000, EXPIRES_MS).map(waitFor),
  fc
    .tuple(fc.constantFrom('crash' as const, 'crash' as const, 'restart' as const), version)
    .map(([kind, code]) => endProcess(kind, code)),
  fc
    .tuple(fc.constantFrom(...FAULTS), fc.double({ min: 0, max: 0.99, noNaN: true }))
    .map(([kind, late]) => injectFault(kind, late)),
  fc.integer({ min: 1, max: 8 }).map(makeChecksInconclusive),
  fc
    .tuple(fc.integer({ min: 2, max: 5 }), fc.integer({ min: 4, max: 12 }))
    .map(([times, steps]) => crashRepeatedly(times, steps)),
  fc
    .tuple(
      fc.constantFrom('row', 'refreshed', 'disk', 'serving', 'stopped', 'reset'),
      fc.constantFrom('here', 'before-verify'),
    )
    .map(([what, point]) => changeMember(what, point)),
  fc.integer({ min: 1, max: 5 }).map(rollBack),
  fc.constantFrom(0, 300, 600).map(setHealing),
  fc.constantFrom(acquireForeignLease, acquireForeignLease, releaseForeignLease, reviveMember),
  fc.tuple(fc.constantFrom(null, 'bob', 'carol'), fc.boolean()).map(([without, isOpen]) => reload(without, isOpen)),
  fc.constantFrom(-3_600_000, 2_400_000, 86_400_000).map(jumpClock),
  fc.constantFrom(backUp, restore),
  fc
    .tuple(
      fc.constantFrom('restore', 'clock', 'time', 'downtime'),
      fc.integer({ min: 15, max: 45 }),
      fc.constantFrom(['bob', 'carol'], ['bob', 'carol'], ['frank'], ['alice']),
    )
    .map(([how, steps, approvers]) => loseLease(how, steps, approvers)),
  fc.constantFrom('down' as const, 'up' as const).map(setChatState),
];
