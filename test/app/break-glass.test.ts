/**
 * Plans that require a break-glass approval, tested through the console: who may approve, the mandatory reason and the
 * card.
 */
import { afterEach, describe, expect, test } from 'vitest';
import type { RunId } from '../../src/domain/common/ids.ts';
import { aCluster, type ClusterOptions } from '../support/observation/cluster.ts';
import { deadMemberAhead, downgradedAll } from '../support/decisions/planning.ts';
import { createWorld, only, type World, type WorldOptions } from './world.ts';

let world: World;
afterEach(() => world.close());

function setUp(cluster: ClusterOptions = {}, options: Partial<WorldOptions> = {}): void {
  world = createWorld({ observation: downgradedAll(), clusters: [aCluster(cluster)], ...options });
}

async function draft(line = 'recover prod'): Promise<RunId> {
  const { run } = only(await world.type('alice', line), 'plan');
  return run as RunId;
}

async function timelineKinds(): Promise<readonly string[]> {
  return world.store.listTimeline({}).map((entry) => entry.kind);
}

describe('a plan that requires break-glass', () => {
  const DEAD_MEMBER_RECOVERY = 'recover prod --strategy unblock-dead-row';

  function setUpDeadMember(cluster: ClusterOptions = {}): void {
    setUp({ approvals: { breakGlass: ['console:carol'] }, ...cluster }, { observation: deadMemberAhead() });
  }

  async function refusalCode(person: string, line: string): Promise<string | undefined> {
    return only(await world.type(person, line), 'refusal').reasons[0]?.code;
  }

  test('is refused for a regular approver or without a reason, and each refusal is recorded', async () => {
    setUpDeadMember();
    await draft(DEAD_MEMBER_RECOVERY);
    expect(await refusalCode('bob', 'approve')).toBe('not-allowed');
    expect(await refusalCode('bob', 'approve --break-glass "I may approve"')).toBe('not-allowed');
    expect(await refusalCode('carol', 'approve')).toBe('break-glass-required');
    expect(await refusalCode('carol', '1')).toBe('break-glass-required');
    expect(world.started).toEqual([]);
    expect((await timelineKinds()).filter((kind) => kind === 'approval-refused')).toHaveLength(4);
  });

  test('tells a break-glass approver which command to type', async () => {
    setUpDeadMember();
    const run = await draft(DEAD_MEMBER_RECOVERY);
    const refusal = only(await world.type('carol', 'approve'), 'refusal');
    expect(refusal.next).toBe(`/lxd approve ${run} --break-glass "reason"`);
  });

  test('can be approved by a break-glass approver, whose reason is recorded in the timeline', async () => {
    setUpDeadMember();
    const run = await draft(DEAD_MEMBER_RECOVERY);
    await world.type('carol', 'approve --break-glass "m3 burnt down"');
    expect(world.started).toEqual([run]);
    const approval = world.store.listTimeline({ run }).find(({ kind }) => kind === 'approval-given');
    expect(approval?.text).toContain('BREAK-GLASS');
    expect(approval?.text).toContain('m3 burnt down');
    expect(world.store.findRun(run)?.approvals[0]?.reason).toBe('m3 burnt down');
  });

  test('reads the reason for its button from the rest of the line', async () => {
    setUpDeadMember();
    const run = await draft(DEAD_MEMBER_RECOVERY);
    await world.type('carol', '1 the board of m3 is burnt');
    expect(world.started).toEqual([run]);
    expect(world.store.findRun(run)?.approvals[0]?.reason).toBe('the board of m3 is burnt');
  });

  test('has a card that is marked BREAK-GLASS and names the excluded member and the approvers', async () => {
    let printed = '';
    setUp(
      { approvals: { breakGlass: ['console:carol'] } },
      {
        observation: deadMemberAhead(),
        text: (output) => {
          printed += output;
        },
      },
    );
    await world.type('alice', DEAD_MEMBER_RECOVERY);
    expect(printed).toContain('prod: BREAK-GLASS: approval needed to recover the cluster');
    expect(printed).toContain('excludes m3 as dead');
    expect(printed).toContain('with a reason, from carol.');
    expect(printed).not.toContain('bob');
    await world.type('alice', 'runs');
    expect(printed).toContain('use the remove command');
  });

  test('can be rejected by an approver, the requester or a break-glass approver', async () => {
    for (const person of ['bob', 'alice', 'carol']) {
      setUpDeadMember();
      await draft(DEAD_MEMBER_RECOVERY);
      expect(only(await world.type(person, 'reject'), 'run').state, person).toBe('rejected');
      await world.close();
    }
    setUpDeadMember();
    await draft(DEAD_MEMBER_RECOVERY);
    expect(await refusalCode('eve', 'reject')).toBe('not-allowed');
  });

  test('is the only kind of plan whose approve button accepts a reason', async () => {
    setUp({ approvals: { breakGlass: ['console:carol'] } });
    await draft();
    expect(only(await world.type('carol', '1 because'), 'problem').code).toBe('bad-argument');
    expect(world.started).toEqual([]);
  });
});
