/**
 * `snap info lxd`: the channels with what each has, as canonical/snapd prints them (cmd/snapd/cli/cmd_info.go). A channel that follows a
 * safer one has an arrow in place of a version, and says nothing of its own.
 */
import type { ChannelHead } from '../../domain/observation/staging.ts';
import { ok } from '../../domain/common/result.ts';
import { splitLines } from './bytes.ts';
import { textOf, unparsable, type Parsed, type Parts } from './part.ts';
import { isRevision, isVersion } from './snap.ts';

const LINE = /^\s+([A-Za-z0-9.-]{1,40}\/[a-z]+(?:\/[\w.-]+)?):\s+(\S+)\s+\S+\s+\((x?\d+)\)/;

export function parseChannels(parts: Parts): Parsed<readonly ChannelHead[]> {
  const text = textOf(parts, 'channels');
  if (!text.ok) return text;
  const heads = splitLines(text.value).flatMap((line): ChannelHead[] => {
    const [, channel = '', version = '', revision = ''] = LINE.exec(line) ?? [];
    return isVersion(version) && isRevision(revision) ? [{ channel, version, revision }] : [];
  });
  return heads.length === 0 ? unparsable('channels', text.value) : ok(heads);
}
