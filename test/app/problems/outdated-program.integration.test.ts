/** Members with another version of the member program are monitored. What it does not send is unknown. */
import { expect, test } from 'vitest';
import { diagnose } from '../../../src/advice/triage.ts';
import { releaseTable } from '../../../src/lxd/data/index.ts';
import { FAULT_CORPUS } from '../../domain/fault-corpus.ts';
import { setInstanceState } from '../../simulator/model-services.ts';
import { advanceBy } from '../../support/decisions/problem-record.ts';
import { buildObservation, threeMemberSpecs } from '../../support/observation/observation.ts';
import { withProgram } from '../../support/observation/program.ts';
import { startSimulated } from './simulated.ts';

const OTHER_PROGRAM = { code: 0, bytes: Buffer.from(`uid 0\ncode ${'0'.repeat(64)}`) };

/** `rows` is a kind of row in the records that the program does not ask for. */
async function startOutdated(missing: { readonly parts: readonly string[]; readonly rows: string }) {
  const world = await startSimulated({ probes: 0 });
  world.sight.alter = (parts) => {
    for (const name of missing.parts) parts.delete(name);
    parts.set('program', OTHER_PROGRAM);
    const records = String(parts.get('records').bytes).replaceAll(missing.rows, 'other');
    parts.set('records', { code: 0, bytes: Buffer.from(records) });
  };
  await world.monitor.watch(2);
  return world;
}

test('a program that only lacks the newest reading raises no false alarm', async () => {
  const { monitor } = await startOutdated({ parts: [], rows: 'volumes' });
  await monitor.watch(3);
  const [{ data }] = await monitor.type('status prod');
  expect(data).toMatchObject({ findings: [{ kind: 'program-outdated' }] });
  expect(monitor.listEntries({ kind: 'watch-said' })).toMatchObject([{ finding: 'program-outdated' }]);
});

test('a source that is lost is reported, and status says what it cannot tell', async () => {
  const { monitor, services, simulation } = await startOutdated({
    parts: ['ceph-client', 'ovn-absent'],
    rows: 'stopped',
  });
  services.cephKeys = ['m2'];
  setInstanceState(simulation, 'db1', 'stopped');
  await monitor.watch(3);
  const [{ data, text }] = await monitor.type('status prod');
  const findings = [{ kind: 'source-unreadable', severity: 'warning' }, { kind: 'program-outdated' }];
  expect(data).toMatchObject({ findings, unchecked: ['ceph', 'instances'] });
  expect(text).toContain('db1 is not running');
  expect(monitor.listEntries({ kind: 'incident-opened' })).toEqual([]);
});

test.for(['peer-unreachable', 'pool-unavailable', 'network-unavailable'])(
  '%s stays open until its source is read',
  (kind) => {
    const fault = FAULT_CORPUS.find((observation) =>
      diagnose(observation, releaseTable).findings.some((finding) => finding.kind === kind),
    );
    const unread = withProgram(buildObservation({ members: threeMemberSpecs({}) }), { isCurrent: false });
    const later = { ...unread, startedAt: fault.endedAt + 1, endedAt: fault.endedAt + 2 };
    const { record } = advanceBy(later, advanceBy(fault).record);
    expect(record.problems.map((problem) => problem.kind)).toContain(kind);
  },
);
