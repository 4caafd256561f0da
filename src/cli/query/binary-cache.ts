/**
 * Keeps the measurements of each member's lxd binaries between runs of the read-only commands, in one file per member.
 * Measuring a binary is the most expensive part of a probe. Plans are never made from these files, and a file that is
 * missing, damaged or unwritable only means that the member measures again.
 */
import * as z from 'zod';
import type { MeasuredBinary } from '../../lxd/parse/binary.ts';
import type { BinaryCache, MemberBinaries } from '../../probe/prober.ts';
import { type CacheOptions, createCacheFiles } from './cache-file.ts';

const COUNT = z.number().int().nonnegative();
const MEASUREMENT = z.object({
  extensions: COUNT,
  schema: COUNT.nullable(),
  localSchema: COUNT.nullable(),
  names: z.array(z.string()).nullable(),
});
const BINARIES = z.array(z.tuple([z.string(), MEASUREMENT]));

export function createFileBinaryCache(options: CacheOptions): BinaryCache {
  const known = new Map<string, MemberBinaries>();
  const files = createCacheFiles<readonly (readonly [string, MeasuredBinary])[]>(options, 'binaries', BINARIES);
  return {
    get(address) {
      const binaries = known.get(address) ?? new Map(files.read(address));
      known.set(address, binaries);
      return binaries;
    },
    set(address, binaries) {
      const before = known.get(address);
      known.set(address, binaries);
      if ([...binaries.keys()].some((key) => before?.has(key) !== true)) files.write(address, [...binaries]);
    },
  };
}
