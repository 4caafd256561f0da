/**
 * The `sql-live` strategy corrects the nodes table in the live database through one online member. It requires a
 * quorum, at least one incorrect row, and a measured API extension count for that row. Mixed binaries are allowed,
 * because each row gets the count of its own daemon.
 */
import { buildManualSql } from '../shared/by-hand.ts';
import type { StrategyRules } from '../strategy.ts';
import { findSqlLiveBlockers } from './preconditions.ts';
import { buildSqlLiveEffects } from './effects.ts';
import { buildSqlLiveTargets } from './targets.ts';
import { buildSqlLiveStages } from './stages.ts';

export const sqlLive: StrategyRules = {
  findBlockers: findSqlLiveBlockers,
  canAutoSelect: () => true,
  stages: buildSqlLiveStages,
  targets: buildSqlLiveTargets,
  effects: buildSqlLiveEffects,
  keepsMembersOnline: true,
  manualCommands: buildManualSql,
};
