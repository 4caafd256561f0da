/** Recognizes the responses with which a member refuses a request before running any of it. */
import type { Rejection } from '../domain/timeline/run-details.ts';
import type { ClusterConfig } from '../domain/observation/cluster-config.ts';
import { PROGRAM_NAME } from '../lxd/call.ts';
import { decodeText } from '../lxd/parse/bytes.ts';
import { parseStepResult } from '../lxd/step-result.ts';
import type { ExecOutcome } from '../ports/transport.ts';

/** The login shell's exit code for a command that does not exist. */
const NOT_FOUND_EXIT_CODE = 127;
/** The forced command's exit code for anything other than a call (`member/core/forced-command.sh`). */
const USAGE_EXIT_CODE = 64;

/** Returns null unless the outcome proves that nothing ran. `command` is the command that was called. */
export function findRejection(
  { name: cluster, ssh }: ClusterConfig,
  command: string,
  outcome: ExecOutcome,
): Rejection | null {
  if (outcome.kind !== 'exited') return null;
  if (outcome.stdout.length === 0) {
    if (ssh.access !== 'shell')
      return outcome.code === NOT_FOUND_EXIT_CODE ? { reason: 'program-missing', cluster } : null;
    const isForced = outcome.code === USAGE_EXIT_CODE && decodeText(outcome.stderr).includes(`${PROGRAM_NAME}: `);
    return isForced ? { reason: 'forced-command' } : null;
  }
  const result = parseStepResult(command, outcome.stdout, outcome.code);
  if (result.kind !== 'said' || result.status !== 'refused') return null;
  const { reason, group = null, key = null } = result.values;
  if (reason === 'not-allowed') return { reason, group };
  if (reason === 'bad-argument') return { reason, key, cluster };
  return reason === 'outdated' || reason === 'unknown-command' ? { reason, cluster } : null;
}
