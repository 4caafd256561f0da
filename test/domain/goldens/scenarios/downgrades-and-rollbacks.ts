/** Scenarios for planned downgrades, rollbacks and the exclusion of a dead member. */
import type { Scenario } from '../../../support/decisions/golden.ts';
import { NOW, buildObservation, threeMemberSpecs, UNREACHABLE } from '../../../support/observation/observation.ts';
import { deadMemberAhead, downgradedAll } from '../../../support/decisions/planning.ts';
import { instances, STALE_HEARTBEAT, buildSnapFacts } from './facts.ts';
import {
  PATCH,
  ALIGN,
  DOWNGRADE,
  UNBLOCK,
  ROLLBACK,
  ALL_REQUESTS,
  HEALING_ON,
  AUTOSTART,
  ROLLBACK_WITH_EXCLUDED_MEMBER,
  OWN_PATCH_FILE,
} from './plan-facts.ts';

export const DOWNGRADES_AND_ROLLBACKS: readonly Scenario[] = [
  {
    name: 'plan-downgrade',
    about: 'A healthy cluster that retains an older revision',
    observation: buildObservation({ members: threeMemberSpecs({ build: '5.21.3', kept: ['5.21.2'] }) }),
    asks: [
      { ...DOWNGRADE, to: '5.21.2' },
      { ...DOWNGRADE, to: '30131' },
      { ...DOWNGRADE, to: '5.21.3' },
      { ...DOWNGRADE, to: '5.21.4' },
      { ...DOWNGRADE, to: '30999' },
      DOWNGRADE,
    ],
  },
  {
    name: 'plan-downgrade-unheld',
    about: 'A planned downgrade with instances, healing on and no refresh hold',
    observation: buildObservation({
      members: threeMemberSpecs({
        build: '5.21.3',
        kept: ['5.21.2'],
        facts: {
          ...HEALING_ON,
          ...AUTOSTART,
          ...instances(1),
          snap: buildSnapFacts('5.21.3-75def3c', '32455', { held: false }),
        },
      }),
    }),
    asks: [{ ...DOWNGRADE, to: '5.21.2' }],
  },
  {
    name: 'plan-downgrade-fixed',
    about: 'A downgrade to a release that corrects its own recorded count',
    observation: buildObservation({ members: threeMemberSpecs({ build: '5.21.5', kept: ['5.21.4'] }) }),
    asks: [{ ...DOWNGRADE, to: '5.21.4' }],
  },
  {
    name: 'plan-downgrade-schema',
    about: 'A downgrade to a release with an older schema',
    observation: buildObservation({ members: threeMemberSpecs({ build: '6.6', kept: ['6.1'] }) }),
    asks: [{ ...DOWNGRADE, to: '6.1' }],
  },
  {
    name: 'plan-downgrade-track',
    about: 'A downgrade across tracks',
    observation: buildObservation({ members: threeMemberSpecs({ build: '5.4', kept: ['5.0.1'] }) }),
    asks: [{ ...DOWNGRADE, to: '5.0.1' }],
  },
  {
    name: 'plan-downgrade-together',
    about: 'Members were downgraded to different versions',
    observation: buildObservation({
      members: threeMemberSpecs({ build: '5.0.1', daemon: 'crash-looping' }, { m3: { build: '5.0.0' } }),
      rows: 318,
    }),
    asks: [{ ...DOWNGRADE, to: '5.0.1' }, ALIGN],
  },
  {
    name: 'plan-rollback-forward',
    about: 'A rollback after LXD applied the patch',
    observation: buildObservation({ members: threeMemberSpecs({ build: '5.21.2', kept: ['5.21.3'] }) }),
    asks: [
      ROLLBACK,
      { ...ROLLBACK, undo: null },
      { ...ROLLBACK, undo: { ...ROLLBACK.undo, count: null } },
      { ...ROLLBACK, undo: { ...ROLLBACK.undo, count: 387 } },
    ],
  },
  {
    name: 'plan-rollback-file',
    about: 'A rollback before LXD applied the patch',
    observation: downgradedAll({ m1: { facts: OWN_PATCH_FILE } }),
    asks: [ROLLBACK, PATCH],
  },
  {
    name: 'plan-rollback-not-kept',
    about: 'No member retains the previous revision',
    observation: buildObservation({ members: threeMemberSpecs({ build: '5.21.2' }) }),
    asks: [ROLLBACK],
  },
  {
    name: 'plan-rollback-back',
    about: 'All members are already on the previous revision',
    observation: buildObservation({ members: threeMemberSpecs({ build: '5.21.3' }) }),
    asks: [ROLLBACK],
  },
  {
    name: 'plan-rollback-given-up',
    about: 'A rollback of a run that excluded a dead member',
    observation: deadMemberAhead({ m1: { facts: OWN_PATCH_FILE } }),
    asks: [ROLLBACK, ROLLBACK_WITH_EXCLUDED_MEMBER],
  },
  {
    name: 'plan-rollback-given-up-over',
    about: 'A rollback of a run that excluded a dead member, after LXD applied the patch',
    observation: deadMemberAhead(),
    asks: [ROLLBACK_WITH_EXCLUDED_MEMBER],
  },
  {
    name: 'plan-dead-row',
    about: 'A member died after it was upgraded; every strategy is requested',
    observation: deadMemberAhead(),
    asks: ALL_REQUESTS,
  },
  {
    name: 'plan-dead-row-instances',
    about: 'A member died after it was upgraded, with running and autostart instances and healing on',
    observation: deadMemberAhead({
      m1: { facts: { ...HEALING_ON, ...AUTOSTART, ...instances(2) } },
      m2: { facts: HEALING_ON },
    }),
    asks: [UNBLOCK],
  },
  {
    name: 'plan-dead-row-raise',
    about: 'A dead member missed an upgrade',
    observation: buildObservation({
      members: threeMemberSpecs(
        { build: '5.21.3', daemon: 'waiting' },
        { m3: { build: '5.21.2', reach: UNREACHABLE } },
      ),
      source: 'live',
      row: { m3: STALE_HEARTBEAT },
    }),
    asks: [UNBLOCK],
  },
  {
    name: 'plan-dead-row-fixed',
    about: 'A dead member in a cluster on a self-correcting release',
    observation: buildObservation({
      members: threeMemberSpecs(
        { build: '5.21.4', daemon: 'waiting' },
        { m3: { build: '5.21.5', reach: UNREACHABLE } },
      ),
      row: { m3: STALE_HEARTBEAT },
    }),
    asks: [UNBLOCK],
  },
  {
    name: 'plan-dead-row-mixed-phases',
    about: 'A dead member whose last heartbeat was 90 s ago',
    observation: deadMemberAhead({}, { rows: { m3: 402 }, row: { m3: { heartbeatMs: NOW - 90_000 } } }),
    asks: [UNBLOCK],
  },
];
