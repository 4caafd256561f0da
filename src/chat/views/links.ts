/** The table of a partition: which member can connect to which. */
import type { LinkState, MemberAssessment } from '../../domain/diagnosis/types.ts';
import { LINK_TABLE } from '../../messages/cards/status.ts';
import { heading, note, table } from '../build.ts';
import type { Block } from '../message.ts';

/** A larger table does not fit on a phone, so it keeps the members at both ends of the broken links. */
const MAX_MEMBERS = 5;
/** Longer names head their columns as numbers. */
const MAX_NAME_LENGTH = 5;

export function linkTableBlocks(
  members: readonly MemberAssessment[],
  links: readonly (readonly LinkState[])[],
): readonly Block[] {
  const selected = selectMembers(links);
  const shown = members
    .map(({ member }, index) => ({ name: member, index }))
    .filter(({ index }) => selected.includes(index));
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

/** Returns indexes. Each next member is the one that adds the most broken links to the table, or else has the most. */
function selectMembers(links: readonly (readonly LinkState[])[]): readonly number[] {
  const all = [...links.keys()];
  const countBroken = (index: number, peers: readonly number[]): number =>
    peers.flatMap((peer) => [links[index]?.[peer], links[peer]?.[index]]).filter((state) => state === 'broken').length;
  const ranked = all.toSorted((a, b) => countBroken(b, all) - countBroken(a, all));
  const selected: number[] = [];
  while (selected.length < MAX_MEMBERS) {
    const [next] = ranked
      .filter((index) => !selected.includes(index))
      .toSorted((a, b) => countBroken(b, selected) - countBroken(a, selected));
    if (next === undefined) break;
    selected.push(next);
  }
  return selected;
}
