/** Runs the probe once through the administrator's root shell. */
import { createClock } from '../../adapters/system/clock.ts';
import { createIds } from '../../adapters/system/ids.ts';
import { err, ok, type Result } from '../../domain/common/result.ts';
import type { MemberFacts } from '../../domain/observation/observation.ts';
import { logPatterns, releaseTable } from '../../lxd/data/index.ts';
import { parseFrame } from '../../lxd/parse/frame.ts';
import { parseMember } from '../../lxd/parse/member.ts';
import { buildProbeCall } from '../../lxd/probe-calls.ts';
import { buildCallScript } from '../../lxd/program.ts';
import { formatSshError } from './admin-ssh.ts';
import type { RootShell } from './root-shell.ts';

export async function probeThroughShell(shell: RootShell): Promise<Result<MemberFacts, string>> {
  const clock = createClock();
  const nonce = createIds().token().replaceAll(/\W/g, '').slice(0, 64);
  const sentAt = clock.nowMs();
  const output = await shell(buildCallScript(buildProbeCall({ nonce })));
  if (output.code !== 0) return err(formatSshError(output));
  const frame = parseFrame(output.stdout, nonce);
  if (!frame.ok) return err(frame.error.text);
  const context = { sentAt, receivedAt: clock.nowMs(), releases: releaseTable, patterns: logPatterns };
  return ok(parseMember(frame.value, { ...context, knownBinaries: new Map() }).facts);
}
