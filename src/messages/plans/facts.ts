/** The facts that a plan rests on: what each is called, and how its value reads. */
import type { PlanFact } from '../../domain/message-params/plan-fact.ts';

interface FactWords<K extends PlanFact['of']> {
  readonly name: (about: string) => string;
  readonly value: (is: PlanFact<K>['is']) => string;
}

const lies = (is: boolean): string => (is ? 'there' : 'not there');
/** It tells one text from another, and shows nothing of it. */
const marked = (mark: string): string => `one with the mark ${mark}`;

const WORDS: { readonly [K in PlanFact['of']]: FactWords<K> } = {
  address: { name: (member) => `The address of ${member}`, value: String },
  build: {
    name: (member) => `LXD on ${member}`,
    value: ({ version, revision }) => `${version} (revision ${revision ?? '?'})`,
  },
  architecture: { name: (member) => `The architecture of ${member}`, value: String },
  extensions: { name: (member) => `The number of API extensions of LXD on ${member}`, value: String },
  'extension-names': { name: (member) => `The list of API extensions of LXD on ${member}`, value: marked },
  schema: { name: (member) => `The schema that LXD on ${member} knows`, value: String },
  installation: { name: (member) => `The installation of LXD on ${member}`, value: String },
  channel: { name: (member) => `The channel of LXD on ${member}`, value: String },
  held: { name: (member) => `The refreshing of LXD on ${member}`, value: (is) => (is ? 'held' : 'not held') },
  'patch-file': {
    name: (member) => `The patch file on ${member}`,
    value: ({ mark }) => (mark === null ? lies(false) : marked(mark)),
  },
  'local-patch-file': { name: (member) => `The patch file for the local database on ${member}`, value: lies },
  'recovery-tarball': { name: (member) => `The recovery tarball on ${member}`, value: lies },
  'lxd-debug': { name: (member) => `The lxd.debug on ${member}`, value: lies },
  'stop-ends-crashed': {
    name: (member) => `The stop script of LXD on ${member}`,
    value: (is) => `${is ? 'able' : 'unable'} to end a crashed LXD`,
  },
  'database-schema': { name: () => "The database's schema", value: String },
  rows: { name: () => 'The list of members in the database', value: (names) => names.join(', ') },
  row: {
    name: (member) => `The row of ${member} in the database`,
    value: ({ id, address, schema, apiExtensions, state }) =>
      `${apiExtensions} API extensions, schema ${schema}, ${state}, number ${id}, ${address}`,
  },
  healing: { name: () => 'cluster.healing_threshold', value: (seconds) => (seconds === 0 ? 'off' : `${seconds} s`) },
};

/** Two values of one fact. */
export function factChangedWords<K extends PlanFact['of']>(was: PlanFact<K>, now: PlanFact<K>): string {
  const { name, value }: FactWords<K> = WORDS[was.of];
  return `${name(was.about)} was ${value(was.is)} and is ${value(now.is)}.`;
}
