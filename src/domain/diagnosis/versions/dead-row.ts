/**
 * Rule for `dead-row-blocks`: an unreachable member's row in the nodes table blocks the other members from starting. It
 * applies when all reachable members have the same API extension count and every row with a different count belongs to
 * an unreachable member. The finding is about the row and does not claim that the member is dead.
 */
import type { Finding } from '../../finding/finding.ts';
import type { MemberRow } from '../../observation/observation.ts';
import { findCurrentFatal, type DiagnosisContext } from '../diagnosis-context.ts';
import { listRowsAhead } from './schema.ts';
import { findCommonCount, listComparedRows, getEffectiveCount, listMeasuredMembers } from './version-skew.ts';
import { binaryEvidence, rowEvidence, reportIfAny, lineEvidence } from '../rule-helpers.ts';
import { isDown, isReady } from '../../cluster/liveness.ts';
import { memberNames } from '../../common/ids.ts';

export function deadRowRules(context: DiagnosisContext): readonly Finding[] {
  const nodes = listMeasuredMembers(context);
  const common = findCommonCount(nodes);
  const unreachable = context.members.filter((node) => !node.reachable);
  if (common === null || nodes.length !== context.reached.length) return [];
  const differingRows = listComparedRows(context).filter((row) => row.apiExtensions !== common.extensions);
  const owners = unreachable.filter((node) => differingRows.some((row) => row.name === node.member));
  if (owners.length === 0 || differingRows.some((row) => !belongsToAny(row, unreachable))) return [];
  if (nodes.some((node) => getEffectiveCount(node) !== common.extensions)) return [];
  // `row-ahead` reports a row with a newer schema, which Lockstep never changes.
  if (listRowsAhead(context).length > 0) return [];
  const isAnyOnline = context.members.some(isReady);
  const blocked = nodes.filter(isDown);
  const isHigher = differingRows.some((row) => row.apiExtensions > common.extensions);
  const canExclude = !isAnyOnline && owners.length === 1;
  return reportIfAny(owners, {
    kind: 'dead-row-blocks',
    says: {
      recorded: differingRows.map((row) => row.apiExtensions),
      extensions: common.extensions,
      held: memberNames(blocked),
      isFatal: isHigher && !nodes.every((node) => node.hasFix === true),
      mayBeGivenUp: canExclude,
      ...(owners.every(({ member }) => context.declaredDead.includes(member)) ? { isDeclaredDead: true } : {}),
    },
    severity: isAnyOnline ? 'warning' : 'critical',
    covers: memberNames([...owners, ...blocked]),
    evidence: [
      ...rowEvidence(context),
      ...nodes.map(binaryEvidence),
      ...blocked.flatMap((node) => lineEvidence(node, findCurrentFatal(node))),
    ],
  });
}

function belongsToAny(row: MemberRow, members: readonly { readonly member: string }[]): boolean {
  return members.some((one) => one.member === row.name);
}
