/** Plan requests and member facts shared by the planning scenarios. */
import { requireMemberName, requireRunId } from '../../../../src/domain/common/ids.ts';
import type { MemberFacts } from '../../../../src/domain/observation/observation.ts';
import { buildSnapFacts } from './facts.ts';
import { NO_LEFTOVERS } from '../../../support/observation/member-facts.ts';

export const PATCH = { strategy: 'patch-in-place' } as const;
export const STOP = { strategy: 'stop-patch-start' } as const;
export const ALIGN = { strategy: 'align-revision' } as const;
export const DOWNGRADE = { strategy: 'planned-downgrade' } as const;
export const LIVE = { strategy: 'sql-live' } as const;
export const UNBLOCK = { strategy: 'unblock-dead-row' } as const;
export const ROLLBACK = { strategy: 'rollback', undo: { run: requireRunId('rfirst1'), count: 402 } } as const;
export const ALL_REQUESTS = [PATCH, STOP, ALIGN, DOWNGRADE, LIVE, UNBLOCK, ROLLBACK];

export const HEALING_ON: Partial<MemberFacts> = {
  settings: { offlineThresholdS: 60, healingThresholdS: 300, shutdownTimeoutMin: 2 },
};
export const UNREADABLE_SETTINGS: Partial<MemberFacts> = { settings: null, autostart: null };
export const UNHELD: Partial<MemberFacts> = { snap: buildSnapFacts('5.21.2-2f4ba6b', '30131', { held: false }) };
export const REFRESH_IN_PROGRESS: Partial<MemberFacts> = {
  changes: [{ id: '8', status: 'Doing', summary: 'Refresh "lxd" snap', spawn: null }],
};
export const AUTOSTART: Partial<MemberFacts> = {
  autostart: {
    rows: [
      { member: 'm1', project: 'default', name: 'web1' },
      { member: 'm1', project: 'shop', name: 'db' },
      { member: 'm2', project: 'default', name: 'web2' },
    ],
    more: true,
  },
};

export function onAllMembers(facts: Partial<MemberFacts>) {
  return { m1: { facts }, m2: { facts }, m3: { facts } };
}

export function raft(...roles: readonly ('voter' | 'stand-by' | 'spare')[]): Partial<MemberFacts> {
  return {
    raft: roles.map((role, index) => ({ id: index + 1, address: `10.0.0.${index + 1}:8443`, name: null, role })),
  };
}

export const UPGRADED_AND_WAITING = { build: '5.21.3', kept: ['5.21.2'], daemon: 'waiting' } as const;
/**
 * The record of a run that excluded the dead member m3. It is a literal so that the planner does not run during test
 * collection.
 */
const EXCLUDED_MEMBER = {
  member: requireMemberName('m3'),
  rowId: 3,
  extensions: 387,
  followUp: 'Remove m3 before it starts again.',
};
export const ROLLBACK_WITH_EXCLUDED_MEMBER = { ...ROLLBACK, undo: { ...ROLLBACK.undo, givenUp: EXCLUDED_MEMBER } };
export const OWN_PATCH_FILE: Partial<MemberFacts> = {
  leftovers: { ...NO_LEFTOVERS, patchGlobal: '-- lockstep rfirst1\nUPDATE nodes SET api_extensions=387;\n' },
};
