/** Card samples for `ok-to-stop`. */
import { okToStopMessage } from '../../../src/chat/views/ok-to-stop.ts';
import { requireMemberName } from '../../../src/domain/common/ids.ts';
import { err, ok } from '../../../src/domain/common/result.ts';
import { findMaintenanceFacts } from '../../../src/domain/maintenance/stop-checks/gate-input.ts';
import type { MaintenanceFacts, MaintenanceObservation } from '../../../src/domain/observation/maintenance-facts.ts';
import {
  assessM1,
  buildDevice,
  buildInstance,
  buildMaintenance,
  buildWorkload,
  THREE_VOTERS,
} from '../../support/observation/maintenance.ts';
import type { ObservationSpec } from '../../support/observation/observation-spec.ts';
import { NOW, threeMemberSpecs, UNREACHABLE } from '../../support/observation/observation.ts';
import { toSample, type CardSample } from './card-sample.ts';
import { SNAP_LXD } from '../../../src/domain/observation/packaging.ts';

const M1 = requireMemberName('m1');
const CEPH = { osds: [0, 3], monitors: ['m1'], hasNoout: false, placementGroups: 65, cleanPlacementGroups: 65 };

const SAFE: Partial<MaintenanceFacts> = {
  workload: ok(
    buildWorkload({
      instances: [
        buildInstance({ name: 'web1' }),
        buildInstance({ project: 'shop', name: 'cart' }),
        buildInstance({ name: 'db1', type: 'virtual-machine', isStateful: true }),
        buildInstance({ name: 'render', devices: [buildDevice({ name: 'gpu0', type: 'gpu' })] }),
      ],
    }),
  ),
  ceph: ok({ ...CEPH, osdVerdict: { isOk: true }, monitorVerdict: { isOk: true } }),
};

const UNSAFE: Partial<MaintenanceFacts> = {
  operations: ok([{ id: 'a', class: 'task', description: 'Creating instance', createdAt: NOW }]),
  workload: ok(buildWorkload({ instances: [buildInstance({ name: 'ci-42', isEphemeral: true })] })),
  ceph: ok({
    ...CEPH,
    osdVerdict: { isOk: false, text: 'unsafe to stop osd(s) at this time (65 PGs are or would become offline)' },
    monitorVerdict: { isOk: true },
  }),
};

export function buildOkToStopSamples(): readonly CardSample[] {
  const without = (member: string) => ({
    members: threeMemberSpecs(THREE_VOTERS, { [member]: { reach: UNREACHABLE } }),
  });
  return [
    sample('safe', buildMaintenance({ m1: SAFE })),
    sample('unsafe', buildMaintenance({ m1: UNSAFE }), without('m3')),
    sample('unknown', [{ member: M1, facts: err('connect EHOSTUNREACH') }], without('m1')),
  ];
}

function sample(name: string, maintenance: MaintenanceObservation, spec?: ObservationSpec): CardSample {
  const view = { assessment: assessM1({ maintenance }, spec), facts: findMaintenanceFacts(maintenance, M1) };
  return toSample(
    {
      id: `ok-to-stop-${name}`,
      group: 'Status',
      title: `OK to stop: ${name}`,
      views: ['okToStopMessage'],
      place: 'channel',
    },
    okToStopMessage({ cluster: 'prod', scope: 'host', canPlan: true, needsReboot: name === 'safe', ...view }, SNAP_LXD),
  );
}
