/** What is wrong with a file of clusters before it is about clusters: YAML, keys, and the kinds of values. */
import { shown } from '../../domain/common/shown.ts';
import type { Advice } from '../advice.ts';

/** What stands where something else is wanted. */
export type Found =
  | { readonly kind: 'map' | 'list' | 'other' }
  | { readonly kind: 'text' | 'value'; readonly text: string };

function foundWords(found: Found): string {
  switch (found.kind) {
    case 'text':
      return shown(found.text);
    case 'value':
      return found.text;
    case 'map':
      return 'a map';
    case 'list':
      return 'a list';
    case 'other':
    default:
      return 'no plain value';
  }
}

export const YAML_FAULTS = {
  unreadable: (): Advice => ({
    text: 'This is not YAML that can be read.',
    next: 'Start from deploy/clusters.example.yaml.',
  }),
  syntax: (detail: string): Advice => ({
    text: `YAML can't be read here: ${detail}.`,
    next: 'Correct the YAML on this line or just above; a value with special characters goes in quotes.',
  }),
  tab: (): Advice => ({
    text: 'A tab stands where YAML wants spaces.',
    next: 'Indent this line with two spaces per level.',
  }),
  secondDocument: (): Advice => ({
    text: 'A second document begins here.',
    next: 'Remove the line --- and keep every cluster under one clusters:.',
  }),
  fence: (): Advice => ({ text: 'The ``` of a chat or a wiki was copied along.', next: 'Remove this line.' }),
  /** `odd`: the character and its column. */
  lookAlike: (odd: string): Advice => ({
    text: `A character here only looks like one of YAML's: ${odd}.`,
    next: 'Write the plain one of the keyboard: a colon and a blank, a comma, a hyphen, straight quotes.',
  }),
  foreign: (column: number): Advice => ({
    text: `Column ${column} is not UTF-8: this file was saved in another encoding.`,
    next: 'Save it as UTF-8.',
  }),
  alias: (name: string): Advice => ({
    text: `The alias *${name} is not used in this file's format.`,
    next: 'Write the value out here.',
  }),
  anchor: (name: string): Advice => ({
    text: `The anchor &${name} is not used in this file's format.`,
    next: 'Remove it, and write the value out wherever it is wanted.',
  }),
  tag: (name: string): Advice => ({ text: `The tag ${name} is not used in this file's format.`, next: 'Remove it.' }),
  top: (isEmpty: boolean): Advice => ({
    text: isEmpty ? 'The file is empty.' : 'The file does not begin with a map.',
    next: 'Begin it with clusters: as in deploy/clusters.example.yaml.',
  }),

  missingKey: (key: string): Advice => ({
    text: `The key ${key} is missing.`,
    next: `Add ${key}: here, as in deploy/clusters.example.yaml.`,
  }),
  unknownKey: (key: string, known: readonly string[], nearest: string | undefined): Advice => ({
    text: `Unknown key ${shown(key)}.`,
    next: nearest === undefined ? `Known here: ${known.join(', ')}.` : `Did you mean ${nearest}?`,
  }),
  noWord: (): Advice => ({ text: 'A key has to be a word.', next: 'Write it as key: value.' }),
  twice: (line: number): Advice => ({ text: `This stands on line ${line} already.`, next: 'Keep one of the two.' }),
  emptyItem: (): Advice => ({ text: 'This item of the list is empty.', next: 'Fill it in, or remove it.' }),
  emptyText: (): Advice => ({
    text: 'This text is empty or holds control characters.',
    next: 'Write one line of text.',
  }),

  noMap: (found: Found): Advice => ({
    text: `This is ${foundWords(found)}, not a map.`,
    next: 'Write key: value pairs below it.',
  }),
  noList: (found: Found): Advice => ({
    text: `This is ${foundWords(found)}, not a list.`,
    next: 'Write it as [first, second].',
  }),
  /** `torn`: what it becomes without the blank behind its colon, where that made a map of it. */
  noText: (found: Found, torn: string | null): Advice => ({
    text: `This is ${foundWords(found)}, not a text.`,
    next: torn === null ? 'Write one word, in quotes if need be.' : `Take away the blank behind the colon: ${torn}.`,
  }),
  noFlag: (found: Found): Advice => ({
    text: `This is ${foundWords(found)}, neither true nor false.`,
    next: 'Write true or false.',
  }),
  noNumber: (found: Found, { least, most }: { readonly least: number; readonly most: number }): Advice => ({
    text: `This is ${foundWords(found)}, not a whole number from ${least} to ${most}.`,
    next: `Write a number from ${least} to ${most}.`,
  }),
} as const;

/** Keys that restrict or address somebody: what to write when nothing is left behind one. */
const FILLED: Readonly<Record<string, string>> = {
  channels: 'Write the ids of its channels, or remove it: then nothing is posted by itself.',
  notify: 'Write who is called when an incident opens, or remove it: then nobody is.',
  roles: 'Write who may do what, or remove it: then everybody may look, and nobody may change anything.',
  guests: 'Write true or false, or remove it: then "*" means the people of your own workspace.',
  approvals: 'Write what an approval takes, or remove it: then one person other than who asked.',
  changeWindow: 'Write from: and to:, or remove it: then changes may begin at any time.',
  slack: "Write the channel's id, which begins with C, or remove the key.",
  discord: "Write the channel's id, digits in quotes, or remove the key.",
  people:
    'Write which identities are one person, or remove it: then somebody with two of them may approve their own plan.',
  viewers: 'Write [] for nobody, or remove it: then everybody may look.',
  required: 'Write how many people approve a plan, or remove it: then one.',
  console: 'Write false or true, or remove it: then an approval typed on the console counts.',
  days: 'Write days as in [mon, tue], or remove it: then every day.',
  timezone: 'Write one like Europe/Berlin, or remove it: then UTC.',
};

/** `isIdentity`: the key is the name of a person. `hasComment`: what was meant as its value begins with `#`. */
export function emptyKey(
  key: string,
  { isIdentity, hasComment }: { isIdentity: boolean; hasComment: boolean },
): Advice {
  return {
    text: `${key} is empty${hasComment ? ': what stands behind # is a comment' : ''}.`,
    next: isIdentity
      ? 'Write the identities of this person as a list, or remove the name.'
      : (FILLED[key] ?? 'Fill it in, or remove it.'),
  };
}
