/** Who has the client of LXD open on a member: snapd changes nothing while somebody does. Only reads; sent with the same exec as a look. */
import { buildText } from './shell/build.ts';
import { FIND_SESSION } from './shell/snapd.ts';

export const SESSIONS = 'sessions';

/** `done` with `user`, `command` and `pid` of the first one; `already` where there is none. */
export function sessionsText(): string {
  const body = `${FIND_SESSION}if find_session; then finish_done$session; fi
already
`;
  return buildText({ kind: SESSIONS, seconds: 15, uses: [], body });
}
