/**
 * Matches a channel line of `snap info lxd`, as printed by canonical/snapd (cmd/snapd/cli/cmd_info.go). A channel that
 * follows a more stable one shows an arrow instead of a version and is skipped.
 */
import { isPackageVersion } from '../../domain/observation/packaging.ts';
import type { ChannelHead } from '../../domain/observation/snap-updates.ts';
import { ok } from '../../domain/common/result.ts';
import { splitLines } from './bytes.ts';
import { getPartText, unparsable, type Parsed, type ProbeParts } from './part.ts';
import { isRevision, isVersion } from './snap.ts';

const CHANNEL_LINE = /^\s+([A-Za-z0-9.-]{1,40}\/[a-z]+(?:\/[\w.-]+)?):\s+(\S+)\s+\S+\s+\((x?\d+)\)/;
/** A line of `apt-cache policy`, which lists the newest version first and marks the installed one. */
const APT_VERSION_LINE = /^ [ *]{3} (\S+) -?\d+$/;

export function parseChannels(parts: ProbeParts): Parsed<readonly ChannelHead[]> {
  const text = getPartText(parts, 'channels');
  if (!text.ok) return text;
  const candidate = /^ {2}Candidate: (\S+)/m.exec(text.value)?.[1];
  const heads = splitLines(text.value).flatMap((line): ChannelHead[] => {
    const listed = APT_VERSION_LINE.exec(line)?.[1] ?? '';
    if (isPackageVersion(listed))
      return [{ channel: listed === candidate ? 'candidate' : '', version: listed, revision: listed }];
    const [, channel = '', version = '', revision = ''] = CHANNEL_LINE.exec(line) ?? [];
    return isVersion(version) && isRevision(revision) ? [{ channel, version, revision }] : [];
  });
  return heads.length === 0 ? unparsable('channels', text.value) : ok(heads);
}
