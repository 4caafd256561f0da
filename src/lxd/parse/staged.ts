/** What lies ready on a member for an upgrade: the lines of its `staged`, which the staging text wrote. */
import { X509Certificate } from 'node:crypto';
import type { StagedFacts } from '../../domain/observation/observation.ts';
import { ok } from '../../domain/common/result.ts';
import { clipText, decodeText, parseCount, splitLines } from './bytes.ts';
import { textOf, unparsable, type Parsed, type Parts } from './part.ts';
import { compareVersions } from '../../domain/observation/release.ts';

export function parseStaged(parts: Parts): Parsed<StagedFacts> {
  const text = textOf(parts, 'staged');
  if (!text.ok) return text;
  const values = new Map(
    splitLines(text.value).map((line) => [line.split('=')[0], clipText(line.replace(/^[^=]*=/, ''))]),
  );
  const known = (name: string): string | null => {
    const value = values.get(name) ?? '';
    return value === '' || value === 'unknown' || value === 'none' ? null : value;
  };
  const listed = (name: string): readonly string[] => (known(name) ?? '').split(',').filter((one) => one !== '');
  const revision = known('revision');
  const sha256 = known('sha256');
  const bytes = parseCount(known('bytes') ?? undefined);
  if (revision === null || sha256 === null || bytes === null || !/^[0-9a-f]{64}$/.test(sha256)) {
    return unparsable('staged', text.value);
  }
  const snapdWanted = known('snapd-wanted');
  const snapd = known('snapd');
  return ok({
    revision,
    version: known('version') ?? 'unknown',
    sha256,
    bytes,
    base: known('base'),
    hasBase: known('has-base') === 'yes',
    snapdWanted,
    snapd,
    isSnapdTooOld: snapdWanted !== null && snapd !== null && compareVersions(snapd, snapdWanted) < 0,
    localBuckets: parseCount(known('local-buckets') ?? undefined),
    certificateUntil: certificateEnd(parts),
    kernel: known('kernel'),
    kernelWanted: known('kernel-wanted'),
    zfs: {
      tools: listed('zfs-tools'),
      module: known('zfs-module'),
      pools: parseCount(known('zfs-pools') ?? undefined),
      isExternal: known('zfs-external') === 'yes',
    },
    nvidiaRuntimeUses: parseCount(known('nvidia-runtime') ?? undefined),
    companions: listed('companions'),
  });
}

function certificateEnd(parts: Parts): number | null {
  const part = parts.get('certificate');
  if (part?.code !== 0) return null;
  try {
    const end = Date.parse(new X509Certificate(decodeText(part.bytes)).validTo);
    return Number.isNaN(end) ? null : end;
  } catch {
    return null;
  }
}
