/**
 * Converts a plan to and from its stored text. The package lists of `update-hosts` can be megabytes long, and few
 * readers of a run need them. They are stored compressed, and unpacked when they are first accessed.
 */
import { brotliCompressSync, brotliDecompressSync, constants } from 'node:zlib';
import type { HostUpdates } from '../../domain/plan/operations/host-updates.ts';
import type { Plan } from '../../domain/plan/plan.ts';

/** The hosts have almost the same packages. This window spans all lists, so each costs little more than the first. */
const COMPRESSION = { params: { [constants.BROTLI_PARAM_QUALITY]: 4, [constants.BROTLI_PARAM_LGWIN]: 24 } };

type PackageLists = Pick<HostUpdates, 'packages' | 'leftOut'>;

export function serializePlan(plan: Plan): string {
  const { operation } = plan;
  if (operation === undefined || !('updates' in operation.details)) return JSON.stringify(plan);
  const { details } = operation;
  const lists = details.updates.map(({ packages, leftOut }): PackageLists => ({ packages, leftOut }));
  const updates = details.updates.map((host) => ({ ...host, packages: undefined, leftOut: undefined }));
  const packedLists = brotliCompressSync(JSON.stringify(lists), COMPRESSION).toString('base64');
  return JSON.stringify({ ...plan, operation: { ...operation, details: { ...details, updates } }, packedLists });
}

/** The plan is not validated. The run's digest covers it, including the unpacked lists. */
export function parsePlan(text: string): Plan {
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- see above
  const { packedLists, ...plan } = JSON.parse(text) as Plan & { readonly packedLists?: string };
  const details = plan.operation?.details;
  if (packedLists === undefined || details === undefined || !('updates' in details)) return plan;
  let lists: readonly PackageLists[] | undefined;
  for (const [index, host] of details.updates.entries()) {
    for (const key of ['packages', 'leftOut'] as const)
      Object.defineProperty(host, key, { enumerable: true, get: () => (lists ??= unpack(packedLists))[index]?.[key] });
  }
  return plan;
}

/** A run is read again after each of its steps. The reference is weak, so that an idle service frees the lists. */
let last: { readonly packed: string; readonly lists: WeakRef<readonly PackageLists[]> } | undefined;

function unpack(packed: string): readonly PackageLists[] {
  const known = last?.packed === packed ? last.lists.deref() : undefined;
  if (known !== undefined) return known;
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- the run's digest covers it
  const lists = JSON.parse(brotliDecompressSync(Buffer.from(packed, 'base64')).toString()) as readonly PackageLists[];
  last = { packed, lists: new WeakRef(lists) };
  return lists;
}
