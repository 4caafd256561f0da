/**
 * Who may write the files that decide: who may write `clusters.yaml` may make himself an approver, who may write `known_hosts` may stand
 * between Lockstep and a member, and whoever may write a folder above them may put other files in their place. Everybody is refused; a
 * group that has other people in it is told. A group of one's own, Ubuntu's default, is neither.
 */
import { dirname } from 'node:path';
import { writersAdvice } from '../messages/configuration/files.ts';
import type { ConfigFiles, WriteFacts } from './files.ts';
import type { ConfigProblem } from './problem.ts';

export interface DecidingFile {
  /** As it was named, for problems. */
  readonly file: string;
  /** Absolute. */
  readonly path: string;
}

export function findWriters(files: ConfigFiles, deciding: readonly DecidingFile[]): readonly ConfigProblem[] {
  const seen = new Set<string>();
  return deciding.flatMap(({ file, path }) =>
    withFolders(path).flatMap((place) => {
      if (seen.has(place)) return [];
      seen.add(place);
      const facts = files.writers(place);
      const problem = facts === null ? null : problemOf(place, place === path, facts);
      return problem === null ? [] : [{ ...problem, file, line: null, where: '' }];
    }),
  );
}

function withFolders(path: string): readonly string[] {
  const above = dirname(path);
  return above === path ? [path] : [path, ...withFolders(above)];
}

function problemOf(
  place: string,
  isFile: boolean,
  { everybody, group, people }: WriteFacts,
): Pick<ConfigProblem, 'severity' | 'text' | 'next'> | null {
  if (everybody) return { severity: 'error', ...writersAdvice(place, isFile, 'everybody') };
  if (people?.length === 0) return null;
  return { severity: 'warning', ...writersAdvice(place, isFile, { group, people }) };
}
