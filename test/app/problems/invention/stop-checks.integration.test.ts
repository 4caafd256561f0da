/** Property: losing sight invents nothing, for the parts of the stop checks. */
import { expect, test } from 'vitest';
import { ok } from '../../../../src/domain/common/result.ts';
import { parseMaintenanceFacts } from '../../../../src/lxd/parse/maintenance.ts';
import type { ProbeParts } from '../../../../src/lxd/parse/part.ts';
import { measureVolumes, readWorkloadResponse } from '../../../simulator/model-readers.ts';
import { createHosts } from '../../../tools/explorer/hosts.ts';
import { listSentParts } from '../probe-parts.ts';
import { conclude } from './conclusions.ts';
import { listInventions } from './inventions.ts';
import { SIMULATED_SCENES } from './scenes.ts';
import { type Break, breakPart, listBreaks, toParts } from './silences.ts';

const HOSTS = createHosts({ seed: 1, size: 3, series: '5.21', hasHealing: false });
const SCENE = SIMULATED_SCENES.find(({ name }) => name === 'healthy with Ceph and OVN').build();

function buildParts(member: string): ProbeParts {
  const probed = SCENE.parts.get(member);
  return new Map([
    ...['processes', 'started', 'ovn-nb', 'ovn-sb'].map((name) => [name, probed.get(name)]),
    ...toParts({
      server: member,
      boot: 'boot-id 0f8fad5b-d9cb-469f-a165-70867728950e',
      operations: '',
      statuses: '',
      workload: readWorkloadResponse(HOSTS.world, HOSTS.member(member)),
      links: '',
      inhibitors: '',
      outdated: '',
      ceph: 'osds 1\nmonitors a',
      'ceph-osd': '',
      'ceph-mon': '',
      'ceph-flags': 'flags sortbitwise',
      'ceph-pgs': '9 pgs: 9 active+clean; 0 B data',
    }),
  ]);
}

const PARTS = new Map(HOSTS.names.map((member) => [member, buildParts(member)]));

const BREAKS = listBreaks(PARTS.get('m1').keys());

const TASK = { id: 'a', class: 'task', description: 'Creating instance', status_code: 103, location: 'm1' };
const REFUSED = { code: 16, bytes: Buffer.from('Error EBUSY: unsafe') };

/** What m1 reports in place of its healthy parts. */
const BLOCKERS = {
  nothing: new Map(),
  'an operation': toParts({ operations: JSON.stringify(TASK) }),
  'an inhibitor': toParts({ inhibitors: 'apt' }),
  'an OSD': new Map([['ceph-osd', REFUSED]]),
  'a monitor': new Map([['ceph-mon', REFUSED]]),
  'an unclean placement group': toParts({ 'ceph-pgs': '9 pgs: 8 active+clean, 1 active+undersized; 0 B data' }),
};

function read(ofM1: ProbeParts, scope: readonly string[] = [], broken?: Break) {
  const maintenance = [...PARTS].map(([member, healthy]) => {
    const parts = member === 'm1' ? new Map([...healthy, ...ofM1]) : healthy;
    const facts = parseMaintenanceFacts(scope.includes(member) ? breakPart(parts, broken) : parts);
    return { member, facts: ok({ ...facts, volumeSizes: measureVolumes(HOSTS.member(member)) }) };
  });
  return conclude({ ...SCENE, maintenance, scope, lost: broken?.part });
}

test('every part of the stop checks has its cases', () => {
  const sent = listSentParts(['commands/maintenance-facts.sh', 'probe/workload.sh']);
  expect(sent.filter((part) => !PARTS.get('m1').has(part))).toEqual([]);
});

test.for(Object.keys(BLOCKERS))('losing sight invents nothing while %s blocks the stop', (blocker) => {
  const changed = BLOCKERS[blocker];
  const sighted = read(changed);
  expect(sighted.stops[0].blockers.map(({ kind }) => kind === 'unknown')).toEqual(changed.size === 0 ? [] : [false]);
  const breaks = BREAKS.filter(({ part }) => changed.size === 0 || changed.has(part));
  const inventions = breaks.flatMap((broken) =>
    [['m1'], HOSTS.names].flatMap((scope) =>
      listInventions(sighted, read(changed, scope, broken)).map(
        (invention) => `${broken.part} ${broken.how} on ${scope.join()}: ${invention}`,
      ),
    ),
  );
  expect(inventions).toEqual([]);
});
