/**
 * Builds the calls that stage an upgrade or host updates on a member and remove them again, and the call that finds open
 * LXD client sessions. Their code is in `member/commands`. They are not plan steps, and each can safely be sent again at any time.
 */
import type { RunId } from '../domain/common/ids.ts';
import type { StagingType } from '../domain/common/operation-names.ts';
import type { MemberCall } from '../domain/plan/member-call.ts';
import type { UpdateSelection } from '../domain/plan/operations/host-updates.ts';
import { buildCall } from './call.ts';
import { getCodeHash } from './program.ts';
import { formatRevisionOrVersion } from './snap-arguments.ts';

/** Ample for 120 MB over a slow link. An interrupted download resumes on the next attempt. */
export const STAGING_TIMEOUT_S = 1800;
/** Allows for several snapd requests if the member's snap settings must be restored. */
const UNSTAGE_TIMEOUT_S = 120;
const SHORT_TIMEOUT_S = 20;
const SESSIONS_TIMEOUT_S = 15;

/**
 * The call names the code hash, so that a member with an outdated program refuses before the download instead of at the
 * first step. Revisions are specific to an architecture, so members may need different ones. For packages, it is a
 * version or its beginning, or empty for apt's candidate.
 */
export function buildStageCall(revision: string): MemberCall {
  const target = revision === '' ? undefined : formatRevisionOrVersion(revision);
  return buildCall('stage', { revision: target, timeout: STAGING_TIMEOUT_S, code: getCodeHash() });
}

export function buildStageUpdatesCall({ options, run, keep }: UpdateSelection): MemberCall {
  return buildCall('stage-updates', {
    run: run ?? undefined,
    keep,
    security: options.security && 'yes',
    only: options.only,
    except: options.except,
    timeout: STAGING_TIMEOUT_S,
    code: getCodeHash(),
  });
}

export function buildStagingProgressCall(): MemberCall {
  return buildCall('staging-progress', { timeout: SHORT_TIMEOUT_S });
}

/** The call names no code hash, so that it also works with an older program. */
export function buildCancelStagingCall(): MemberCall {
  return buildCall('cancel-staging', { timeout: SHORT_TIMEOUT_S });
}

/** The call names no code hash, so that it also works with an older program. */
export function buildUnstageCall(type: StagingType, keep: readonly RunId[] = []): MemberCall {
  return buildCall(type === 'upgrade' ? 'unstage' : 'unstage-updates', { keep, timeout: UNSTAGE_TIMEOUT_S });
}

export function buildCancelUpdatesCall(run: RunId): MemberCall {
  return buildCall('unstage-updates', { run, timeout: UNSTAGE_TIMEOUT_S });
}

export function buildSessionsCall(): MemberCall {
  return buildCall('sessions', { timeout: SESSIONS_TIMEOUT_S });
}
