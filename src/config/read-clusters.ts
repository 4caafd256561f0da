/** `clusters.yaml` as cluster configurations. Owns which problems count when the YAML itself is broken. */
import { dirname } from 'node:path';
import type { ClusterConfig } from '../domain/observation/cluster.ts';
import { CLUSTER_NAME_PATTERN, requireClusterName } from '../domain/common/ids.ts';
import type { TextFile } from '../domain/common/text-file.ts';
import type { ConfigProblem } from './problem.ts';
import { type KeepPolicy, fileSchema, KEEP_ALL } from './clusters-schema.ts';
import { type Surroundings, checkRules } from './clusters-rules.ts';
import { readYaml, type Reading } from './yaml-document.ts';
import { type Field, fieldOf } from './yaml-fields.ts';
import { readField } from './yaml-schema.ts';
import { outlinesOf, type ClusterOutline } from './cluster-outline.ts';

export interface ReadClusters {
  /** Complete when no problem is an error. */
  readonly clusters: readonly ClusterConfig[];
  readonly outlines: readonly ClusterOutline[];
  readonly keep: KeepPolicy;
  readonly problems: readonly ConfigProblem[];
}

export const NO_CLUSTERS: Omit<ReadClusters, 'problems'> = {
  clusters: [],
  outlines: [],
  keep: KEEP_ALL,
};

export interface ClustersFile {
  /** As it is shown in problems. */
  readonly file: string;
  /** Absolute. */
  readonly path: string;
  readonly text: string;
  readonly foreign?: TextFile['foreign'];
}

export function readClusters(source: ClustersFile, machine: Omit<Surroundings, 'base'>): ReadClusters {
  const { reading, root, brokenFrom } = readYaml(source.file, source.text, source.foreign);
  if (root === null) return { ...NO_CLUSTERS, problems: reading.problems };
  const meaning: Reading = { ...reading, problems: [], absences: [] };
  const around: Surroundings = { ...machine, base: dirname(source.path) };
  const read = readTop(meaning, fieldOf(meaning, root, { where: '', line: 1 }), around);
  if (brokenFrom === null)
    return { ...read, problems: [...reading.problems, ...meaning.problems, ...meaning.absences] };
  // What follows a syntax error may have been misread: of that part only the syntax is reported.
  const before = meaning.problems.filter((problem) => problem.line === null || problem.line < brokenFrom);
  return { ...read, problems: [...reading.problems, ...before] };
}

function readTop(reading: Reading, top: Field, around: Surroundings): Omit<ReadClusters, 'problems'> {
  const sections = readField(reading, top, fileSchema(around));
  checkRules(reading, top, around);
  const outlines = outlinesOf(top, around);
  if (sections === null) return { ...NO_CLUSTERS, outlines };
  const people = sections.people.size === 0 ? {} : { people: [...sections.people.values()] };
  const clusters = [...sections.clusters]
    .filter(([name]) => CLUSTER_NAME_PATTERN.test(name))
    .map(([name, entry]) => ({ name: requireClusterName(name), ...entry, ...people }));
  return { clusters, outlines, keep: sections.keep };
}
