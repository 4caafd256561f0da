/** Checks Lockstep's rules and the simulator against what real daemons did in `forecast.qualification.test.ts`. */
import { describe, expect, test } from 'vitest';
import { okToStopData } from '../../../../src/chat/views/ok-to-stop.ts';
import { requireMemberName } from '../../../../src/domain/common/ids.ts';
import { ok } from '../../../../src/domain/common/result.ts';
import { getPackaging } from '../../../../src/domain/observation/packaging.ts';
import { parseWorkload } from '../../../../src/lxd/parse/workload.ts';
import { assessLosses } from '../../../../src/procedures/remove/losses.ts';
import { beginStateChange, findInstance } from '../../../../src/simulator/model/evacuation.ts';
import { booted } from '../../../simulator/cluster-setups.ts';
import { assessM1, buildMaintenance, THREE_VOTERS } from '../../../support/observation/maintenance.ts';
import { threeMemberSpecs } from '../../../support/observation/observation.ts';
import { parseRemovalText } from '../../../support/observation/removal.ts';
import { has, TRAITS } from './cases.ts';
import { findDevice, PROFILES } from './cluster.ts';
import { compareEvacuation, compareRemoval, type Forecast } from './compare.ts';
import { type RecordedCase, type RecordedEvacuation, type Recording, readRecordings } from './recording.ts';

const RECORDINGS = readRecordings();

function buildFacts({ packaging, version, packageVersion }: Recording) {
  const api = { version, extensions: [], serverName: null, clustered: true, clusterAddress: null };
  return { ...THREE_VOTERS.facts, packaging, api, package: { version: packageVersion } };
}

function forecast(recording: Recording, { workload, running }: RecordedEvacuation): Forecast {
  const member = requireMemberName(recording.member);
  const reading = parseWorkload(JSON.stringify(workload), member, new Set(running));
  const maintenance = buildMaintenance({ [member]: { workload: reading } });
  const members = threeMemberSpecs({ facts: buildFacts(recording) }).slice(0, recording.members.length);
  const assessment = assessM1({ member, maintenance }, { members });
  const view = { cluster: 'lab', scope: 'host', assessment, facts: null, canPlan: true } as const;
  const { instances, reasons } = okToStopData(view, getPackaging(recording));
  return { instances, refusals: reasons.filter(({ check }) => check === 'instances').map(({ code }) => code) };
}

/** The simulator has no projects and groups, one bridge, and no disks without a pool that could move. */
function isSimulated({ project, traits }: RecordedCase): boolean {
  const hasGroup = has(traits, 'group-pair', 'group-alone', 'group-reserved');
  const hasOtherNic = has(traits, 'nic-managed-parent', 'nic-physical-network');
  const isStartedLive = has(traits, 'autostart') && has(traits, 'live-migrate', 'stateful-vm');
  const hasGeneratedDisk = has(traits, 'tmpfs', 'cloud-init-disk', 'agent-disk');
  return project === 'default' && !hasGroup && !hasOtherNic && !isStartedLive && !hasGeneratedDisk;
}

function simulate(one: RecordedCase) {
  const simulation = booted();
  const member = simulation.member('m2');
  const rows = one.traits.map((name) => TRAITS[name]);
  const layers = [...rows.flatMap(({ profiles = [] }) => profiles.map((name) => PROFILES[name])), ...rows];
  const extra = findDevice(one) ?? layers.find(({ devices }) => devices)?.devices.extra;
  member.instances.push({
    name: one.name,
    kind: 'container',
    pid: has(one.traits, 'stopped') ? null : 4242,
    autostart: has(one.traits, 'autostart') && !has(one.traits, 'start-protected'),
    config: Object.assign({}, ...layers.map(({ config }) => config)),
    devices: extra === undefined ? {} : { extra },
  });
  return (['evacuate', 'restore'] as const).map((action) => {
    beginStateChange(simulation.world, member, action);
    simulation.advanceSeconds(3);
    const found = findInstance(simulation.world, one.name);
    return { isHome: found?.member === member, runs: found?.instance.pid !== null };
  });
}

describe.for(RECORDINGS)('%s', ([, recording]) => {
  const { member, evacuations } = recording;

  test('ok-to-stop says what the evacuation did, and refuses exactly where it did harm', () => {
    expect(evacuations.flatMap((seen) => compareEvacuation(member, seen, forecast(recording, seen)))).toEqual([]);
  });

  test('the simulator evacuates and restores as the daemon did', () => {
    const cases = evacuations.filter(({ error }) => error === null).flatMap((seen) => seen.cases);
    const harmless = cases.filter(({ evacuated, restored }) => evacuated.at !== null && restored.at !== null);
    for (const one of harmless.filter(isSimulated)) {
      const seen = [one.evacuated, one.restored].map(({ at, runs }) => ({
        isHome: at === member,
        runs: runs.length > 0,
      }));
      expect(simulate(one), one.traits.join(' ')).toEqual(seen);
    }
    expect.hasAssertions();
  });
});

test.for(RECORDINGS.filter(([, { removal }]) => removal !== null))(
  '%s: remove says what was moved and what was lost',
  ([, recording]) => {
    const { member, removal } = recording;
    const facts = parseRemovalText(removal.facts.join('\n'));
    const survivors = recording.members
      .filter((name) => name !== member)
      .map((name) => ({ member: name, liveRow: { state: 'created' }, facts: buildFacts(recording), version: null }));
    expect(facts).toEqual(ok(expect.anything()));
    const { rescues, ...losses } = assessLosses({ input: {} }, facts.value, survivors, {});
    expect(compareRemoval(removal, { ...losses, rescued: rescues })).toEqual([]);
  },
);

test.for(['LXD', 'Incus'])('%s has at least 150 recorded cases', (product) => {
  const own = RECORDINGS.map(([, recording]) => recording).filter((one) => getPackaging(one).product === product);
  const cases = own.flatMap(({ evacuations, removal }) => [...evacuations, removal]).flatMap((one) => one?.cases ?? []);
  expect(cases.length).toBeGreaterThanOrEqual(150);
});
