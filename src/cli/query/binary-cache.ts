/**
 * Keeps the measurements of each member's lxd binaries between runs of the read-only commands, in one file per member.
 * Measuring a binary is the most expensive part of a probe. Plans are never made from these files, and a file that is
 * missing, damaged or unwritable only means that the member measures again.
 */
import { mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import * as z from 'zod';
import { sha256 } from '../../domain/common/canonical-json.ts';
import type { Log } from '../../ports/system.ts';
import type { BinaryCache, MemberBinaries } from '../../probe/prober.ts';

const COUNT = z.number().int().nonnegative();
const MEASUREMENT = z.object({
  extensions: COUNT,
  schema: COUNT.nullable(),
  localSchema: COUNT.nullable(),
  names: z.array(z.string()).nullable(),
});
const CACHE_FILE = z.object({ version: z.string(), binaries: z.array(z.tuple([z.string(), MEASUREMENT])) });

interface BinaryCacheOptions {
  readonly directory: string;
  /** The Lockstep version. Another version may measure differently, so its files are ignored. */
  readonly version: string;
  readonly log: Log;
}

export function createFileBinaryCache({ directory, version, log }: BinaryCacheOptions): BinaryCache {
  const known = new Map<string, MemberBinaries>();
  const getPath = (address: string): string => join(directory, `binaries-${sha256(address).slice(0, 32)}.json`);

  function read(address: string): MemberBinaries {
    try {
      const file = CACHE_FILE.parse(JSON.parse(readFileSync(getPath(address), 'utf8')));
      return new Map(file.version === version ? file.binaries : []);
    } catch (error) {
      log.debug('no cached binary measurements', { address, error: String(error) });
      return new Map();
    }
  }

  function write(address: string, binaries: MemberBinaries): void {
    const path = getPath(address);
    const temporary = `${path}.${String(process.pid)}`;
    try {
      mkdirSync(directory, { recursive: true, mode: 0o700 });
      try {
        writeFileSync(temporary, JSON.stringify({ version, binaries: [...binaries] }), { mode: 0o600 });
        renameSync(temporary, path);
      } finally {
        rmSync(temporary, { force: true });
      }
    } catch (error) {
      log.debug('cannot cache binary measurements', { address, error: String(error) });
    }
  }

  return {
    get(address) {
      const binaries = known.get(address) ?? read(address);
      known.set(address, binaries);
      return binaries;
    },
    set(address, binaries) {
      const before = known.get(address);
      known.set(address, binaries);
      if ([...binaries.keys()].some((key) => before?.has(key) !== true)) write(address, binaries);
    },
  };
}
