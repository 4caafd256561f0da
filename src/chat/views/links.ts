/** The table of a partition: which member can connect to which. */
import type { LinkState, MemberAssessment } from '../../domain/diagnosis/types.ts';
import { LINK_TABLE } from '../../messages/cards/status.ts';
import { heading, note, table } from '../build.ts';
import type { Block } from '../message.ts';

/** A larger table does not fit on a phone, so it keeps the members with the most broken links. */
const MAX_MEMBERS = 5;
/** Longer names head their columns as numbers. */
const MAX_NAME_LENGTH = 5;

export function linkTableBlocks(
  members: readonly MemberAssessment[],
  links: readonly (readonly LinkState[])[],
): readonly Block[] {
  const countBroken = (index: number): number =>
    [...(links[index] ?? []), ...links.map((row) => row[index])].filter((state) => state === 'broken').length;
  const shown = members
    .map(({ member }, index) => ({ name: member, index, broken: countBroken(index) }))
    .toSorted((a, b) => b.broken - a.broken)
    .slice(0, MAX_MEMBERS)
    .toSorted((a, b) => a.index - b.index);
  const isNumbered = shown.some(({ name }) => name.length > MAX_NAME_LENGTH);
  const rows = shown.map((from, position) => [
    isNumbered ? `${position + 1} ${from.name}` : from.name,
    ...shown.map((to) =>
      to === from ? LINK_TABLE.self() : LINK_TABLE.state(links[from.index]?.[to.index] ?? 'untested'),
    ),
  ]);
  const columns = shown.map(({ name }, position) => (isNumbered ? String(position + 1) : name));
  return [
    heading(LINK_TABLE.title()),
    table([LINK_TABLE.corner(), ...columns], rows, [0, ...columns.map((_, position) => position + 1)]),
    note(LINK_TABLE.legend(members.length - shown.length)),
  ];
}
