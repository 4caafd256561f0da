/** What a daemon did to each case, and what the member program had reported before. These are the fixtures. */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { PackagingId } from '../../../../src/domain/observation/observation.ts';
import type { Case } from './cases.ts';

const DIRECTORY = fileURLToPath(new URL('../../../fixtures/forecast', import.meta.url));

/** An instance as it was found on the members. */
export interface Sighting {
  /** The member that the cluster records, or null if the record is gone. */
  readonly at: string | null;
  /** The members that have a process for it. */
  readonly runs: readonly string[];
  /** `same`: the PID has not changed. `incoming`: its QEMU was started by a live migration. */
  readonly process?: 'same' | 'incoming';
  /** How an instance that stayed on its member was stopped. A virtual machine shows only `stateful`. */
  readonly stop?: 'clean' | 'forced' | 'stateful';
  /** What no longer exists or, for the file of a backup, is not on the instance's member. */
  readonly lacks?: readonly ('snapshot' | 'backup' | 'volume')[];
}

export interface RecordedCase {
  readonly project: string;
  readonly name: string;
  readonly traits: Case;
}

export interface RecordedEvacuation {
  /** The daemon's answer to the queries of `maintenance-facts`, and the instances whose processes it found. */
  readonly workload: unknown;
  readonly running: readonly string[];
  /** The daemon's error, if the evacuation or the restore failed. */
  readonly error: string | null;
  readonly cases: readonly (RecordedCase & { readonly evacuated: Sighting; readonly restored: Sighting })[];
}

export interface RecordedRemoval {
  /** The entries of `removal-facts`. */
  readonly facts: readonly string[];
  /** `refusals` has the answer of each survivor that the test asked to take an instance that Lockstep gave up. */
  readonly cases: readonly (RecordedCase & { readonly removed: Sighting; readonly refusals?: readonly string[] })[];
}

export interface Recording {
  readonly packaging: PackagingId;
  readonly version: string;
  readonly packageVersion: string;
  readonly seed?: number;
  readonly members: readonly string[];
  /** The member that was evacuated and removed. */
  readonly member: string;
  readonly evacuations: readonly RecordedEvacuation[];
  readonly removal: RecordedRemoval | null;
}

export function readRecordings(): readonly (readonly [name: string, recording: Recording])[] {
  return readdirSync(DIRECTORY).map((file) => [
    file.replace('.json', ''),
    JSON.parse(readFileSync(join(DIRECTORY, file), 'utf8')),
  ]);
}

export function writeRecording(name: string, recording: Recording): void {
  writeFileSync(join(DIRECTORY, `${name}.json`), `${formatJson(recording, '')}\n`);
}

/** Gives each case and each row a line of its own. */
function formatJson(value: unknown, indent: string): string {
  const line = JSON.stringify(value);
  if (typeof value !== 'object' || value === null || line.length <= 400 || 'traits' in value) return line;
  const inner = `${indent} `;
  const entries = Object.entries(value).filter(([, item]) => item !== undefined);
  const lines = entries.map(([key, item]) => `${Array.isArray(value) ? '' : `"${key}":`}${formatJson(item, inner)}`);
  return `${line[0]}\n${inner}${lines.join(`,\n${inner}`)}\n${indent}${line.at(-1)}`;
}
