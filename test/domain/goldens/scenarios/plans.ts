/** Scenarios in which version skew can be fixed, each with the strategies to request. */
import type { Scenario } from '../../../support/decisions/golden.ts';
import { buildObservation, threeMemberSpecs } from '../../../support/observation/observation.ts';
import { downgradedAll, downgradedOne, revertedWhileOnline, stoppedAll } from '../../../support/decisions/planning.ts';
import { instances } from './facts.ts';
import {
  PATCH,
  STOP,
  ALIGN,
  LIVE,
  ALL_REQUESTS,
  HEALING_ON,
  UNREADABLE_SETTINGS,
  UNHELD,
  REFRESH_IN_PROGRESS,
  AUTOSTART,
  onAllMembers,
  raft,
  UPGRADED_AND_WAITING,
} from './plan-facts.ts';

export const PLANS: readonly Scenario[] = [
  {
    name: 'plan-patch-in-place',
    about: 'All members crash-loop after a downgrade; every strategy is requested',
    observation: downgradedAll(),
    asks: ALL_REQUESTS,
  },
  {
    name: 'plan-patch-in-place-instances',
    about:
      'All members crash-loop after a downgrade, with running and autostart instances, healing on and no refresh hold',
    observation: downgradedAll({
      m1: { facts: { ...AUTOSTART, ...HEALING_ON, ...UNHELD, ...instances(3) } },
      m2: { facts: { ...AUTOSTART, ...HEALING_ON, ...instances(1) } },
      m3: { facts: { ...AUTOSTART, ...HEALING_ON } },
    }),
    asks: [STOP, { ...STOP, instances: 'stop' }],
  },
  {
    name: 'plan-patch-in-place-blind',
    about: 'All members crash-loop after a downgrade; settings and autostart instances could not be read',
    observation: downgradedAll(onAllMembers(UNREADABLE_SETTINGS)),
    asks: [STOP, { ...STOP, instances: 'stop' }],
  },
  {
    name: 'plan-patch-rows',
    about: 'Recorded counts differ, one member is evacuated, and the first member is not a voter',
    observation: downgradedAll(onAllMembers(raft('stand-by', 'voter', 'voter')), {
      rows: { m1: 402, m2: 433, m3: 387 },
      row: { m1: { state: 'evacuated' } },
    }),
    asks: [STOP],
  },
  {
    name: 'plan-patch-no-kept',
    about: 'No member retains the previous revision',
    observation: downgradedAll(Object.fromEntries(['m1', 'm2', 'm3'].map((name) => [name, { kept: [] }]))),
    asks: [STOP],
  },
  {
    name: 'plan-patch-refresh-hangs',
    about: 'The crash loop blocks a refresh',
    observation: downgradedAll({ m2: { facts: REFRESH_IN_PROGRESS } }),
    asks: [STOP],
  },
  {
    name: 'plan-stop-patch-start',
    about: 'All members are stopped after a downgrade; every strategy is requested',
    observation: stoppedAll(),
    asks: ALL_REQUESTS,
  },
  {
    name: 'plan-stop-mixed-phases',
    about: 'One member is stopped, and the others crash-loop',
    observation: downgradedAll({ m3: { daemon: 'stopped' } }),
    asks: ALL_REQUESTS,
  },
  {
    name: 'plan-stop-instances',
    about: 'One member is online with two instances, and the request is to stop them',
    observation: revertedWhileOnline({ m1: { facts: { ...instances(2), ...HEALING_ON } } }),
    asks: [
      STOP,
      { ...STOP, instances: 'stop' },
      { ...STOP, instances: 'stop', confirmStop: 2 },
      { ...STOP, instances: 'stop', confirmStop: 3 },
      { ...STOP, instances: 'stop', confirmStop: 'at-approval' },
    ],
  },
  {
    name: 'plan-stop-one-instance',
    about: 'One member is online with one instance',
    observation: revertedWhileOnline({ m1: { facts: instances(1) } }),
    asks: [STOP, { ...STOP, instances: 'stop', confirmStop: 1 }],
  },
  {
    name: 'plan-sql-live',
    about: 'One member is online and two crash-loop; every strategy is requested',
    observation: revertedWhileOnline(),
    asks: ALL_REQUESTS,
  },
  {
    name: 'plan-sql-live-healing',
    about: 'One member is online and two crash-loop, with instances, healing on and no refresh hold',
    observation: revertedWhileOnline(onAllMembers({ ...HEALING_ON, ...UNHELD, ...AUTOSTART, ...instances(2) })),
    asks: [],
  },
  {
    name: 'plan-sql-live-up',
    about: 'The recorded counts of two online members are too low',
    observation: buildObservation({
      members: threeMemberSpecs({ build: '5.21.3' }, { m3: { build: '5.21.2' } }),
      rows: 387,
    }),
    asks: ALL_REQUESTS,
  },
  {
    name: 'plan-sql-live-both',
    about: 'One online member has a recorded count that is too low, another one that is too high',
    observation: buildObservation({ members: threeMemberSpecs({ build: '5.21.3' }), rows: { m1: 387, m2: 433 } }),
    asks: [LIVE],
  },
  {
    name: 'plan-sql-live-all',
    about: 'All members are online, and all recorded counts are too low',
    observation: buildObservation({ members: threeMemberSpecs({ build: '5.21.3' }), rows: 387 }),
  },
  {
    name: 'plan-align-forward',
    about: 'One member was downgraded; every strategy is requested',
    observation: downgradedOne(),
    asks: [...ALL_REQUESTS, { ...ALIGN, to: '5.21.2' }, { ...ALIGN, to: '32455' }, { to: '5.21.2' }],
  },
  {
    name: 'plan-align-forward-instances',
    about: 'One member was downgraded, with running instances and healing on',
    observation: downgradedOne(onAllMembers({ ...HEALING_ON, ...instances(2), ...AUTOSTART })),
  },
  {
    name: 'plan-align-unheld',
    about: 'One member was downgraded, and refreshes are not held',
    observation: downgradedOne({ m3: { facts: UNHELD } }),
  },
  {
    name: 'plan-align-two',
    about: 'Two members were downgraded',
    observation: buildObservation({
      members: threeMemberSpecs(
        { build: '5.21.2', kept: ['5.21.3'], daemon: 'crash-looping' },
        { m1: { build: '5.21.3', daemon: 'serving' } },
      ),
      rows: 402,
    }),
    asks: [PATCH, LIVE],
  },
  {
    name: 'plan-align-architecture',
    about: 'The downgraded member has a different architecture',
    observation: downgradedOne({ m3: { facts: { architecture: 'aarch64' } } }),
    asks: [ALIGN, PATCH],
  },
  {
    name: 'plan-align-upgrade',
    about: 'One member was upgraded and is waiting',
    observation: buildObservation({ members: threeMemberSpecs({ build: '5.21.2' }, { m1: UPGRADED_AND_WAITING }) }),
    asks: [
      ...ALL_REQUESTS,
      { ...ALIGN, to: '5.21.2' },
      { ...ALIGN, to: '30131' },
      { ...ALIGN, to: '5.21.4' },
      { ...ALIGN, to: 'latest' },
    ],
  },
  {
    name: 'plan-align-put-back-two',
    about: 'Two members were upgraded and are waiting',
    observation: buildObservation({
      members: threeMemberSpecs({ build: '5.21.2' }, { m1: UPGRADED_AND_WAITING, m2: UPGRADED_AND_WAITING }),
    }),
    asks: [{ ...ALIGN, to: '5.21.2' }, LIVE],
  },
  {
    name: 'plan-align-held-up',
    about: 'The waiting member has an unfinished snapd change',
    observation: buildObservation({
      members: threeMemberSpecs({ build: '5.21.2' }, { m1: { ...UPGRADED_AND_WAITING, facts: REFRESH_IN_PROGRESS } }),
    }),
    asks: [{ ...ALIGN, to: '5.21.2' }],
  },
  {
    name: 'plan-align-healing',
    about: 'One member is waiting, and healing is on',
    observation: buildObservation({
      members: threeMemberSpecs(
        { build: '5.21.2', facts: HEALING_ON },
        { m1: { ...UPGRADED_AND_WAITING, facts: HEALING_ON } },
      ),
    }),
    asks: [ALIGN],
  },
];
