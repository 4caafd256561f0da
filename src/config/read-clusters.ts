/**
 * `clusters.yaml` as cluster configurations. Owns the order of the sections and which problems count when the YAML itself is
 * broken; the sections are in the files beside it.
 */
import { dirname } from 'node:path';
import type { ClusterConfig } from '../domain/facts/cluster.ts';
import { CLUSTER_NAME_PATTERN, requireClusterName } from '../domain/base/ids.ts';
import type { TextFile } from '../domain/base/text-file.ts';
import { checked, checkedList } from './checked.ts';
import type { ConfigProblem } from './problem.ts';
import { readMembers } from './read-members.ts';
import { readPeople } from './read-people.ts';
import { KEEP_ALL, readKeep, type KeepPolicy } from './read-keep.ts';
import { readApprovals, readBackups, readChangeWindow, readRoles, readWatch } from './read-policy.ts';
import { readSsh, type Surroundings } from './read-ssh.ts';
import { CLUSTER_FAULTS } from '../words/configuration/clusters.ts';
import { parseCalled, parseDiscordChannel, parseSlackChannel } from './values.ts';
import { readYaml, report, type Reading } from './yaml-document.ts';
import { type Field, readAnyFields, readBoolean, readFields, readText } from './yaml-fields.ts';
import { CHATS } from '../domain/policy/person.ts';

export interface ReadClusters {
  /** Only what could be read whole; complete when no problem is an error. */
  readonly clusters: readonly ClusterConfig[];
  readonly keep: KeepPolicy;
  readonly problems: readonly ConfigProblem[];
}

export interface ClustersFile {
  /** As it is shown in problems. */
  readonly file: string;
  /** Absolute. */
  readonly path: string;
  readonly text: string;
  readonly foreign?: TextFile['foreign'];
}

const SHAPE = {
  required: ['members', 'ssh'],
  optional: ['description', 'channels', 'notify', 'roles', 'guests', 'approvals', 'changeWindow', 'backups', 'watch'],
  filled: ['channels', 'notify', 'roles', 'guests', 'approvals', 'changeWindow'],
};
const CHANNELS = {
  required: [],
  optional: CHATS,
  filled: CHATS,
};

export function readClusters(source: ClustersFile, machine: Omit<Surroundings, 'base'>): ReadClusters {
  const { reading, root, brokenFrom } = readYaml(source.file, source.text, source.foreign);
  if (root === null) return { clusters: [], keep: KEEP_ALL, problems: reading.problems };
  const meaning: Reading = { ...reading, problems: [], absences: [] };
  const around: Surroundings = { ...machine, base: dirname(source.path) };
  const read = readTop(meaning, { where: '', line: 1, node: root }, around);
  if (brokenFrom === null)
    return { ...read, problems: [...reading.problems, ...meaning.problems, ...meaning.absences] };
  // What follows a syntax error may have been misread: of that part only the syntax is reported.
  const before = meaning.problems.filter((problem) => problem.line === null || problem.line < brokenFrom);
  return { ...read, problems: [...reading.problems, ...before] };
}

function readTop(reading: Reading, top: Field, around: Surroundings): Omit<ReadClusters, 'problems'> {
  const sections = readFields(reading, top, {
    required: ['clusters'],
    optional: ['people', 'keep'],
    filled: ['people'],
  });
  const keep = readKeep(reading, sections?.get('keep'));
  const people = readPeople(reading, sections?.get('people'));
  const field = sections?.get('clusters');
  const entries = field === undefined ? null : readAnyFields(reading, field);
  if (field === undefined || entries === null) return { clusters: [], keep };
  if (entries.size === 0) {
    report(reading, field.line, field.where, CLUSTER_FAULTS.none());
  }
  const clusters = [...entries]
    .map(([name, entry]) => readCluster(reading, name, entry, around))
    .filter((one) => one !== null)
    .map((one) => (people.length === 0 ? one : { ...one, people }));
  return { clusters, keep };
}

function readCluster(reading: Reading, name: string, field: Field, around: Surroundings): ClusterConfig | null {
  const isName = CLUSTER_NAME_PATTERN.test(name);
  if (!isName) report(reading, field.line, field.where, CLUSTER_FAULTS.name(name));
  const fields = readFields(reading, field, SHAPE);
  if (fields === null) return null;
  const membersField = fields.get('members');
  const sshField = fields.get('ssh');
  const descriptionField = fields.get('description');
  const members = membersField === undefined ? [] : readMembers(reading, membersField);
  const ssh = sshField === undefined ? null : readSsh(reading, sshField, around);
  const roles = readRoles(reading, fields.get('roles'));
  const guests = fields.get('guests');
  const rest = {
    description: descriptionField === undefined ? null : readText(reading, descriptionField),
    channels: readChannels(reading, fields.get('channels')),
    ...(fields.has('notify') ? { notify: checkedList(reading, fields.get('notify'), parseCalled) } : {}),
    ...(guests === undefined ? {} : { guests: readBoolean(reading, guests) === true }),
    approvals: readApprovals(reading, fields.get('approvals'), roles),
    changeWindow: readChangeWindow(reading, fields.get('changeWindow')),
    backups: readBackups(reading, fields.get('backups')),
    watchEveryMs: readWatch(reading, fields.get('watch')),
  };
  return isName && ssh !== null ? { name: requireClusterName(name), members, ssh, roles, ...rest } : null;
}

function readChannels(reading: Reading, field: Field | undefined): ClusterConfig['channels'] {
  const fields = field === undefined ? null : readFields(reading, field, CHANNELS);
  return {
    slack: checked(reading, fields?.get('slack'), parseSlackChannel),
    discord: checked(reading, fields?.get('discord'), parseDiscordChannel),
  };
}
