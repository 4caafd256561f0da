/**
 * The row of a member that can't be asked holds the others back (`dead-row-blocks`): every member that answered has one count, and
 * the only rows that differ belong to members that did not answer. It is a claim about the row, not about the member.
 */
import { type Finding, findingOf } from '../finding/finding.ts';
import type { NodeRow } from '../observation/observation.ts';
import { commandTo } from '../finding/remediation.ts';
import { currentFatal, type Situation } from './situation.ts';
import { anyServes, commonCount, comparedRows, effectiveCount, isDown, known } from './skew.ts';
import { binaryEvidence, logEvidence, namesOf, rowEvidence } from './text.ts';

export function deadRowRules(situation: Situation): readonly Finding[] {
  const views = known(situation);
  const common = commonCount(views);
  const unseen = situation.members.filter((view) => !view.reachable);
  if (common === null || views.length !== situation.reached.length) return [];
  const odd = comparedRows(situation).filter((row) => row.apiExtensions !== common.extensions);
  const owners = unseen.filter((view) => odd.some((row) => row.name === view.member));
  if (owners.length === 0 || odd.some((row) => !isOf(row, unseen))) return [];
  if (views.some((view) => effectiveCount(view) !== common.extensions)) return [];
  const serves = anyServes(situation);
  const held = views.filter(isDown);
  const isHigher = odd.some((row) => row.apiExtensions > common.extensions);
  const mayBeGivenUp = !serves && owners.length === 1;
  return [
    findingOf(
      {
        kind: 'dead-row-blocks',
        members: namesOf(owners),
        says: {
          recorded: odd.map((row) => row.apiExtensions),
          extensions: common.extensions,
          held: namesOf(held),
          isFatal: isHigher && !views.every((view) => view.hasFix === true),
          mayBeGivenUp,
        },
      },
      {
        severity: serves ? 'warning' : 'critical',
        covers: namesOf([...owners, ...held]),
        evidence: [
          ...rowEvidence(situation),
          ...views.map(binaryEvidence),
          ...held.flatMap((view) => {
            const line = currentFatal(view);
            return line === null ? [] : [logEvidence(view.member, line)];
          }),
        ],
        command: mayBeGivenUp
          ? commandTo('recover', situation.cluster, { strategy: 'unblock-dead-row' })
          : commandTo('status', situation.cluster),
      },
    ),
  ];
}

function isOf(row: NodeRow, members: readonly { readonly member: string }[]): boolean {
  return members.some((one) => one.member === row.name);
}
