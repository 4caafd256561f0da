/**
 * Rule for `dead-row-blocks`: an unreachable member's row in the nodes table blocks the other members from starting. It
 * applies when all reachable members have the same API extension count and every row with a different count belongs to
 * an unreachable member. The finding is about the row and does not claim that the member is dead.
 */
import { type Finding, createFinding } from '../finding/finding.ts';
import type { NodeRow } from '../observation/observation.ts';
import { buildNextCommand } from '../finding/remediation.ts';
import { findCurrentFatal, type DiagnosisContext } from './diagnosis-context.ts';
import {
  isAnyMemberOnline,
  findCommonCount,
  listComparedRows,
  getEffectiveCount,
  isMemberDown,
  listMeasuredMembers,
} from './version-skew.ts';
import { binaryEvidence, logEvidence, memberNames, rowEvidence } from './rule-helpers.ts';

export function deadRowRules(context: DiagnosisContext): readonly Finding[] {
  const nodes = listMeasuredMembers(context);
  const common = findCommonCount(nodes);
  const unreachable = context.members.filter((node) => !node.reachable);
  if (common === null || nodes.length !== context.reached.length) return [];
  const differingRows = listComparedRows(context).filter((row) => row.apiExtensions !== common.extensions);
  const owners = unreachable.filter((node) => differingRows.some((row) => row.name === node.member));
  if (owners.length === 0 || differingRows.some((row) => !belongsToAny(row, unreachable))) return [];
  if (nodes.some((node) => getEffectiveCount(node) !== common.extensions)) return [];
  const isAnyOnline = isAnyMemberOnline(context);
  const blocked = nodes.filter(isMemberDown);
  const isHigher = differingRows.some((row) => row.apiExtensions > common.extensions);
  const canExclude = !isAnyOnline && owners.length === 1;
  return [
    createFinding(
      {
        kind: 'dead-row-blocks',
        members: memberNames(owners),
        says: {
          recorded: differingRows.map((row) => row.apiExtensions),
          extensions: common.extensions,
          held: memberNames(blocked),
          isFatal: isHigher && !nodes.every((node) => node.hasFix === true),
          mayBeGivenUp: canExclude,
          ...(owners.every(({ member }) => context.declaredDead.includes(member)) ? { isDeclaredDead: true } : {}),
        },
      },
      {
        severity: isAnyOnline ? 'warning' : 'critical',
        covers: memberNames([...owners, ...blocked]),
        evidence: [
          ...rowEvidence(context),
          ...nodes.map(binaryEvidence),
          ...blocked.flatMap((node) => {
            const line = findCurrentFatal(node);
            return line === null ? [] : [logEvidence(node.member, line)];
          }),
        ],
        command: canExclude
          ? buildNextCommand('recover', context.cluster, { strategy: 'unblock-dead-row' })
          : buildNextCommand('status', context.cluster),
      },
    ),
  ];
}

function belongsToAny(row: NodeRow, members: readonly { readonly member: string }[]): boolean {
  return members.some((one) => one.member === row.name);
}
