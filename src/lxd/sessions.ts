/** The result kind of the script that finds open LXD client sessions. */
import { buildMemberScript } from './shell/build.ts';
import { FIND_SESSION } from './shell/snapd.ts';

export const SESSIONS_KIND = 'sessions';

/**
 * Builds a read-only script that finds an open LXD client session, which prevents snapd from changing the snap. The
 * result is `done` with the `user`, `command` and `pid` of the first session, or `already` if there is none.
 */
export function buildSessionsScript(): string {
  const body = `${FIND_SESSION}if find_session; then finish_done$session; fi
already
`;
  return buildMemberScript({ kind: SESSIONS_KIND, seconds: 15, uses: [], body });
}
