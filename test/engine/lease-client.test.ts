/** Tests how the lease client interprets the members' responses to the lock commands, individually and combined. */
import { expect, test } from 'vitest';
import { requireRunId } from '../../src/domain/common/ids.ts';
import { formatRunEvents } from '../../src/messages/runs/run.ts';
import { createLeaseClient, type LeaseClient } from '../../src/engine/lease/client.ts';
import type { ExecOutcome } from '../../src/ports/transport.ts';
import { aCluster } from '../support/observation/cluster.ts';
import { createFakeTime } from '../support/system/fake-clock.ts';
import { SNAP_LXD } from '../../src/domain/observation/packaging.ts';

const cluster = aCluster();
const members = cluster.members.map(({ name }) => name);
const run = requireRunId('rtest01');
const OUTPUT = { stdout: new Uint8Array(), stderr: new Uint8Array(), truncated: false, durationMs: 1 };
const LOST: ExecOutcome = { ...OUTPUT, kind: 'lost', reason: 'reset' };
const NO_ROUTE: ExecOutcome = { kind: 'unreachable', reason: 'no route' };

function scriptResult(line: string, code: number): ExecOutcome {
  return { ...OUTPUT, kind: 'exited', code, stdout: new TextEncoder().encode(`lockstep-result ${line}\n`) };
}

const acquired = scriptResult('acquire-lock status=done how=placed now=1000 until=2800', 0);
const foreignLock = scriptResult(
  'acquire-lock status=foreign reason=held installation=aaaa0000aaaa0000 run=r999999 by=zoe now=1000 until=2000',
  6,
);
const ownLock = scriptResult(
  'acquire-lock status=foreign reason=held installation=bbbb run=r000007 by=zoe now=1000 until=2000',
  6,
);

/** Creates a lease client whose members return the given responses in order and then repeat the last one. */
function createClientWithResponses(answers: Readonly<Record<string, readonly ExecOutcome[]>>): {
  readonly markers: LeaseClient;
  readonly asked: string[];
} {
  const { clock, timers } = createFakeTime();
  const asked: string[] = [];
  const remaining = new Map(Object.entries(answers).map(([name, list]) => [name, [...list]]));
  const transport = {
    async exec({ member }: { readonly member: { readonly name: string } }): Promise<ExecOutcome> {
      asked.push(member.name);
      const list = remaining.get(member.name) ?? [];
      return (list.length > 1 ? list.shift() : list[0]) ?? NO_ROUTE;
    },
    close: async () => undefined,
  };
  return { markers: createLeaseClient({ transport, clock, timers, installation: 'bbbb' }), asked };
}

const claim = { cluster, members, run, by: 'console:alice', needMs: 60_000, findEndedRun: () => null };

test('holds the lease when all members are locked, and lists the locks that it took over', async () => {
  const sooner = scriptResult('acquire-lock status=done how=taken-over now=1000 until=1900', 0);
  const { markers } = createClientWithResponses({ m1: [acquired], m2: [sooner], m3: [acquired] });
  const answer = await markers.acquire(claim);
  expect(answer).toMatchObject({ kind: 'held', takenOver: ['m2'], silent: [] });
});

test('refuses and names the owner if one member is locked by another installation and another does not respond', async () => {
  const { markers, asked } = createClientWithResponses({ m1: [acquired], m2: [foreignLock], m3: [LOST] });
  const answer = await markers.acquire(claim);
  expect(answer).toMatchObject({ kind: 'refused' });
  expect(answer.kind === 'refused' && formatRunEvents(answer.reasons, SNAP_LXD)).toContain(
    'aaaa0000aaaa0000 for its run r999999',
  );
  // A lost response is retried, up to three attempts. That is safe because the command recognizes its own lock file.
  expect(asked.filter((name) => name === 'm3')).toHaveLength(3);
});

test('accepts a response that arrives on the second attempt', async () => {
  const { markers } = createClientWithResponses({ m1: [LOST, acquired], m2: [acquired], m3: [acquired] });
  expect(await markers.acquire(claim)).toMatchObject({ kind: 'held', silent: [] });
});

test('reports an unreachable member without treating it as a conflict', async () => {
  const { markers, asked } = createClientWithResponses({ m1: [acquired], m2: [NO_ROUTE], m3: [acquired] });
  expect(await markers.acquire(claim)).toMatchObject({ kind: 'held', silent: ['m2'] });
  expect(asked.filter((name) => name === 'm2')).toHaveLength(1);
});

test('replaces a lock of this installation only if its run is known to have ended', async () => {
  const active = createClientWithResponses({ m1: [ownLock, acquired], m2: [acquired], m3: [acquired] });
  expect((await active.markers.acquire(claim)).kind).toBe('refused');
  const finished = createClientWithResponses({ m1: [ownLock, acquired], m2: [acquired], m3: [acquired] });
  const isOver = (id: string) => (id === 'r000007' ? requireRunId(id) : null);
  expect((await finished.markers.acquire({ ...claim, findEndedRun: isOver })).kind).toBe('held');
});

test('reports the members whose lock file could not be removed', async () => {
  const removed = scriptResult('release-lock status=done', 0);
  const { markers } = createClientWithResponses({ m1: [removed], m2: [LOST], m3: [removed] });
  expect(await markers.release(cluster, members, run)).toEqual(['m2']);
});

test('names the members that reject the lock request and the fix, and does not ask them again', async () => {
  const readOnly = scriptResult('acquire-lock status=refused reason=not-allowed', 4);
  const older = scriptResult('acquire-lock status=refused reason=unknown-command', 4);
  const { markers, asked } = createClientWithResponses({ m1: [readOnly], m2: [older], m3: [readOnly] });
  const answer = await markers.acquire(claim);
  expect(answer).toEqual({
    kind: 'refused',
    reasons: [
      { code: 'lock-rejected', members: ['m1', 'm3'], rejection: { reason: 'not-allowed', group: null } },
      { code: 'lock-rejected', members: ['m2'], rejection: { reason: 'unknown-command', cluster: 'prod' } },
    ],
  });
  expect(formatRunEvents(answer.reasons, SNAP_LXD)).toMatch(/--add-groups GROUPS.*"lockstep update-program"/);
  expect(asked).toHaveLength(3);
});

test('does not treat a rejected renewal as a lost lock', async () => {
  const readOnly = scriptResult('acquire-lock status=refused reason=not-allowed', 4);
  const { markers } = createClientWithResponses({ m1: [acquired], m2: [readOnly], m3: [acquired] });
  expect(await markers.renew(claim)).toMatchObject({ kind: 'refused', reasons: [{ code: 'lock-rejected' }] });
});

function failedWrite(reason: string, error: string): ExecOutcome {
  return { ...scriptResult(`acquire-lock status=failed reason=${reason}`, 5), stderr: new TextEncoder().encode(error) };
}

test.for([
  ['write', [], 'held'],
  ['folder', [scriptResult('read-lock status=already there=no', 3)], 'held'],
  ['folder', [scriptResult('read-lock status=done since=900 now=1000', 0)], 'refused'],
  ['folder', [NO_ROUTE], 'refused'],
  ['link', [], 'refused'],
])(
  'a member that fails with %s is left to the caller only if it is known to have no lock (%#)',
  async ([reason, reads, kind]) => {
    const m2 = [failedWrite(reason, 'chmod: Read-only file system\n'), reads].flat();
    const answer = await createClientWithResponses({ m1: [acquired], m2, m3: [acquired] }).markers.acquire(claim);
    expect(answer.kind).toBe(kind);
    expect(answer.unwritable ?? answer.reasons).toMatchObject([
      { member: 'm2', error: 'chmod: Read-only file system' },
    ]);
  },
);
