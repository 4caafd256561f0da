/** The facts that a plan rests on: what each is called, and how its value reads. */
import type { PlanFact } from '../../domain/message-params/plan.ts';

interface FactMessages<K extends PlanFact['of']> {
  readonly name: (about: string) => string;
  readonly value: (value: PlanFact<K>['is']) => string;
}

const formatPresence = (value: boolean): string => (value ? 'there' : 'not there');
/** It tells one text from another, and shows nothing of it. */
const formatFingerprint = (mark: string): string => `one with the mark ${mark}`;

const FACT_MESSAGES: { readonly [K in PlanFact['of']]: FactMessages<K> } = {
  address: { name: (member) => `The address of ${member}`, value: String },
  build: {
    name: (member) => `LXD on ${member}`,
    value: ({ version, revision }) => `${version} (revision ${revision ?? '?'})`,
  },
  architecture: { name: (member) => `The architecture of ${member}`, value: String },
  extensions: { name: (member) => `The number of API extensions of LXD on ${member}`, value: String },
  'extension-names': { name: (member) => `The list of API extensions of LXD on ${member}`, value: formatFingerprint },
  schema: { name: (member) => `The schema that LXD on ${member} knows`, value: String },
  installation: { name: (member) => `The installation of LXD on ${member}`, value: String },
  channel: { name: (member) => `The channel of LXD on ${member}`, value: String },
  held: { name: (member) => `The refreshing of LXD on ${member}`, value: (value) => (value ? 'held' : 'not held') },
  'patch-file': {
    name: (member) => `The patch file on ${member}`,
    value: ({ mark }) => (mark === null ? formatPresence(false) : formatFingerprint(mark)),
  },
  'local-patch-file': { name: (member) => `The patch file for the local database on ${member}`, value: formatPresence },
  'recovery-tarball': { name: (member) => `The recovery tarball on ${member}`, value: formatPresence },
  'lxd-debug': { name: (member) => `The lxd.debug on ${member}`, value: formatPresence },
  'stop-ends-crashed': {
    name: (member) => `The stop script of LXD on ${member}`,
    value: (value) => `${value ? 'able' : 'unable'} to end a crashed LXD`,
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
export function formatFactChange<K extends PlanFact['of']>(was: PlanFact<K>, now: PlanFact<K>): string {
  const { name, value }: FactMessages<K> = FACT_MESSAGES[was.of];
  return `${name(was.about)} was ${value(was.is)} and is ${value(now.is)}.`;
}
