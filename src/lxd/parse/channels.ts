/**
 * Matches a channel line of `snap info lxd`, as printed by canonical/snapd (cmd/snapd/cli/cmd_info.go). A channel that
 * follows a more stable one shows an arrow instead of a version and is skipped.
 */
import type { ChannelHead } from '../../domain/observation/snap-updates.ts';
import { ok } from '../../domain/common/result.ts';
import { splitLines } from './bytes.ts';
import { getPartText, unparsable, type Parsed, type ProbeParts } from './part.ts';
import { isRevision, isVersion } from './snap.ts';

const CHANNEL_LINE = /^\s+([A-Za-z0-9.-]{1,40}\/[a-z]+(?:\/[\w.-]+)?):\s+(\S+)\s+\S+\s+\((x?\d+)\)/;

export function parseChannels(parts: ProbeParts): Parsed<readonly ChannelHead[]> {
  const text = getPartText(parts, 'channels');
  if (!text.ok) return text;
  const heads = splitLines(text.value).flatMap((line): ChannelHead[] => {
    const [, channel = '', version = '', revision = ''] = CHANNEL_LINE.exec(line) ?? [];
    return isVersion(version) && isRevision(revision) ? [{ channel, version, revision }] : [];
  });
  return heads.length === 0 ? unparsable('channels', text.value) : ok(heads);
}
