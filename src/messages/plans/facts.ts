/** The name and value format of each cluster fact that a plan depends on. */
import type { PlanFact } from '../../domain/plan/plan-params.ts';
import type { Packaging } from '../../domain/observation/packaging.ts';

interface FactMessages<K extends PlanFact['of']> {
  readonly name: (about: string) => string;
  readonly value: (value: PlanFact<K>['is']) => string;
}

const formatPresence = (value: boolean): string => (value ? 'present' : 'absent');
/** Formats a fingerprint, which shows that two texts differ without revealing their content. */
const formatFingerprint = (mark: string): string => `the version with fingerprint ${mark}`;

function getFactMessages(pkg: Packaging): { readonly [K in PlanFact['of']]: FactMessages<K> } {
  return {
    address: { name: (member) => `The address of ${member}`, value: String },
    build: {
      name: (member) => `${pkg.product} on ${member}`,
      value: ({ version, revision }) => (pkg.hasSnapd ? `${version} (revision ${revision ?? '?'})` : version),
    },
    architecture: { name: (member) => `The architecture of ${member}`, value: String },
    extensions: { name: (member) => `The API extension count of ${pkg.product} on ${member}`, value: String },
    'extension-names': {
      name: (member) => `The list of API extensions of ${pkg.product} on ${member}`,
      value: formatFingerprint,
    },
    schema: { name: (member) => `The database schema version of ${pkg.product} on ${member}`, value: String },
    installation: { name: (member) => `The ${pkg.product} installation type on ${member}`, value: String },
    channel: { name: (member) => `The snap channel of LXD on ${member}`, value: String },
    held: { name: (member) => `The snap refresh of LXD on ${member}`, value: (value) => (value ? 'held' : 'not held') },
    'patch-file': {
      name: (member) => `The patch file on ${member}`,
      value: ({ mark }) => (mark === null ? formatPresence(false) : formatFingerprint(mark)),
    },
    'local-patch-file': { name: (member) => `The local database patch file on ${member}`, value: formatPresence },
    'recovery-tarball': { name: (member) => `The recovery tarball on ${member}`, value: formatPresence },
    'lxd-debug': { name: (member) => `The lxd.debug binary on ${member}`, value: formatPresence },
    'stop-ends-crashed': {
      name: (member) => `The stop script of ${pkg.product} on ${member}`,
      value: (value) => `${value ? 'able' : 'unable'} to stop a crashed ${pkg.product}`,
    },
    'database-schema': { name: () => 'The cluster database schema version', value: String },
    rows: { name: () => 'The member list in the cluster database', value: (names) => names.join(', ') },
    row: {
      name: (member) => `The row for ${member} in the nodes table`,
      value: ({ id, address, schema, apiExtensions, state }) =>
        `${apiExtensions} API extensions, schema ${schema}, ${state}, ID ${id}, ${address}`,
    },
    healing: { name: () => 'cluster.healing_threshold', value: (seconds) => (seconds === 0 ? 'off' : `${seconds} s`) },
  };
}

/** Describes how a fact changed, given its planned value and its current value. */
export function formatFactChange<K extends PlanFact['of']>(was: PlanFact<K>, now: PlanFact<K>, pkg: Packaging): string {
  const { name, value }: FactMessages<K> = getFactMessages(pkg)[was.of];
  const current = now.of === 'held' && now.is === false ? 'no longer held' : `now ${value(now.is)}`;
  return `${name(was.about)} was ${value(was.is)} and is ${current}.`;
}
