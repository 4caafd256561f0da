/** Parses how LXD or Incus is installed. A probe without this part is from a member with the snap. */
import { type MemberFacts, type PackageFacts, PACKAGING_IDS } from '../../domain/observation/observation.ts';
import { getPackaging, type Packaging, SNAP_LXD } from '../../domain/observation/packaging.ts';
import { findLineValue, parseCount, splitLines } from './bytes.ts';
import { getPartText, type ProbeParts } from './part.ts';

function readValue(parts: ProbeParts, key: string): string {
  const text = getPartText(parts, 'packaging');
  return (text.ok ? findLineValue(splitLines(text.value), key) : null)?.trim() ?? '';
}

export function parsePackaging(parts: ProbeParts): Packaging {
  const id = readValue(parts, 'id');
  const packaging = PACKAGING_IDS.find((one) => one === id);
  return packaging === undefined ? SNAP_LXD : getPackaging({ packaging });
}

export function parsePackageFacts(parts: ProbeParts): Pick<MemberFacts, 'package' | 'clusteredPackagings'> {
  const clustered = readValue(parts, 'clustered').split(' ');
  const clusteredPackagings = PACKAGING_IDS.filter((id) => clustered.includes(id));
  const version = readValue(parts, 'version');
  const shutdownUnit = readValue(parts, 'shutdown-unit');
  const facts: PackageFacts = {
    version,
    isConfigured: readValue(parts, 'status')[1] === 'i',
    shutsDownInstances: shutdownUnit === '' ? null : shutdownUnit !== 'inactive' && shutdownUnit !== 'failed',
  };
  return {
    // The version goes into commands.
    ...(/^\d[\w.+:~-]{0,99}$/.test(version) && { package: facts }),
    ...(clusteredPackagings.length > 1 && { clusteredPackagings }),
  };
}

/** A package's daemon is identified by its executable, which only the member can see. */
export function parsePackageDaemons(parts: ProbeParts): readonly number[] {
  return readValue(parts, 'daemons')
    .split(' ')
    .flatMap((pid) => parseCount(pid) ?? []);
}
