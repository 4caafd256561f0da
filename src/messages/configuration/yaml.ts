/** What is wrong with a file of clusters before it is about clusters: YAML, keys, and the kinds of values. */
import { quoteForError } from '../../domain/common/quoting.ts';
import type { Hint } from '../hint.ts';

/** What stands where something else is wanted. */
export type FoundYamlValue =
  | { readonly kind: 'map' | 'list' | 'other' }
  | { readonly kind: 'text' | 'value'; readonly text: string };

function formatFoundValue(found: FoundYamlValue): string {
  switch (found.kind) {
    case 'text':
      return quoteForError(found.text);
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

export const YAML_ERRORS = {
  unreadable: (): Hint => ({
    text: 'This is not YAML that can be read.',
    next: 'Start from deploy/clusters.example.yaml.',
  }),
  syntax: (detail: string): Hint => ({
    text: `YAML can't be read here: ${detail}.`,
    next: 'Correct the YAML on this line or just above; a value with special characters goes in quotes.',
  }),
  tab: (): Hint => ({
    text: 'A tab stands where YAML wants spaces.',
    next: 'Indent this line with two spaces per level.',
  }),
  secondDocument: (): Hint => ({
    text: 'A second document begins here.',
    next: 'Remove the line --- and keep every cluster under one clusters:.',
  }),
  fence: (): Hint => ({ text: 'The ``` of a chat or a wiki was copied along.', next: 'Remove this line.' }),
  /** `odd`: the character and its column. */
  lookAlike: (invalidChar: string): Hint => ({
    text: `A character here only looks like one of YAML's: ${invalidChar}.`,
    next: 'Write the plain one of the keyboard: a colon and a blank, a comma, a hyphen, straight quotes.',
  }),
  invalidEncoding: (column: number): Hint => ({
    text: `Column ${column} is not UTF-8: this file was saved in another encoding.`,
    next: 'Save it as UTF-8.',
  }),
  alias: (name: string): Hint => ({
    text: `The alias *${name} is not used in this file's format.`,
    next: 'Write the value out here.',
  }),
  anchor: (name: string): Hint => ({
    text: `The anchor &${name} is not used in this file's format.`,
    next: 'Remove it, and write the value out wherever it is wanted.',
  }),
  tag: (name: string): Hint => ({ text: `The tag ${name} is not used in this file's format.`, next: 'Remove it.' }),
  invalidTopLevel: (isEmpty: boolean): Hint => ({
    text: isEmpty ? 'The file is empty.' : 'The file does not begin with a map.',
    next: 'Begin it with clusters: as in deploy/clusters.example.yaml.',
  }),

  missingKey: (key: string): Hint => ({
    text: `The key ${key} is missing.`,
    next: `Add ${key}: here, as in deploy/clusters.example.yaml.`,
  }),
  unknownKey: (key: string, validKeys: readonly string[], nearest: string | undefined): Hint => ({
    text: `Unknown key ${quoteForError(key)}.`,
    next: nearest === undefined ? `Known here: ${validKeys.join(', ')}.` : `Did you mean ${nearest}?`,
  }),
  invalidKey: (): Hint => ({ text: 'A key has to be a word.', next: 'Write it as key: value.' }),
  duplicate: (line: number): Hint => ({ text: `This stands on line ${line} already.`, next: 'Keep one of the two.' }),
  emptyItem: (): Hint => ({ text: 'This item of the list is empty.', next: 'Fill it in, or remove it.' }),
  emptyText: (): Hint => ({
    text: 'This text is empty or holds control characters.',
    next: 'Write one line of text.',
  }),

  expectedMap: (found: FoundYamlValue): Hint => ({
    text: `This is ${formatFoundValue(found)}, not a map.`,
    next: 'Write key: value pairs below it.',
  }),
  expectedList: (found: FoundYamlValue): Hint => ({
    text: `This is ${formatFoundValue(found)}, not a list.`,
    next: 'Write it as [first, second].',
  }),
  /** `torn`: what it becomes without the blank behind its colon, where that made a map of it. */
  expectedString: (found: FoundYamlValue, joinedValue: string | null): Hint => ({
    text: `This is ${formatFoundValue(found)}, not a text.`,
    next:
      joinedValue === null
        ? 'Write one word, in quotes if need be.'
        : `Take away the blank behind the colon: ${joinedValue}.`,
  }),
  expectedBoolean: (found: FoundYamlValue): Hint => ({
    text: `This is ${formatFoundValue(found)}, neither true nor false.`,
    next: 'Write true or false.',
  }),
  expectedInteger: (
    found: FoundYamlValue,
    { least, most }: { readonly least: number; readonly most: number },
  ): Hint => ({
    text: `This is ${formatFoundValue(found)}, not a whole number from ${least} to ${most}.`,
    next: `Write a number from ${least} to ${most}.`,
  }),
} as const;

/** Keys that restrict or address somebody: what to write when nothing is left behind one. */
const EMPTY_KEY_HINTS: Readonly<Record<string, string>> = {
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
export function formatEmptyKey(
  key: string,
  { isIdentity, hasComment }: { isIdentity: boolean; hasComment: boolean },
): Hint {
  return {
    text: `${key} is empty${hasComment ? ': what stands behind # is a comment' : ''}.`,
    next: isIdentity
      ? 'Write the identities of this person as a list, or remove the name.'
      : (EMPTY_KEY_HINTS[key] ?? 'Fill it in, or remove it.'),
  };
}
