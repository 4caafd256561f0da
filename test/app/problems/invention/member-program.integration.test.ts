/** Property: losing sight invents nothing, for the member program, which decides what a part says before any parser. */
import { afterEach, expect, test } from 'vitest';
import { buildCall } from '../../../../src/lxd/call.ts';
import { parseReady } from '../../../../src/lxd/parse/api.ts';
import { parseFrame } from '../../../../src/lxd/parse/frame.ts';
import { readMaintenanceFacts } from '../../../support/member/maintenance-member.ts';
import type { FakeMemberRoot } from '../../../support/member/member-root.ts';
import { createStepMembers } from '../../../support/member/step-members.ts';

const members = createStepMembers();
afterEach(() => members.dispose());

const SERVER = JSON.stringify({
  metadata: { api_extensions: ['operations_get_query_all_projects'], environment: { server_name: 'm1' } },
});

/** A daemon that is ready and takes this long to answer. curl gives up at once if its first limit is shorter. */
function createMember(delayS: number): FakeMemberRoot {
  const root = members.serving();
  root.standIn(
    'curl',
    `#!/bin/sh
for word in "$@"; do [ "$previous" = -m ] && limit=\${limit:-$word}; previous=$word; done
[ "\${limit:-999}" -ge ${delayS} ] || exit 28
case $* in
  *--fail-early*) echo 'ready 200' ;;
  */ready) echo 200 ;;
  */1.0) echo '${SERVER}' ;;
  *) echo '{"metadata":{}}' ;;
esac
`,
  );
  return root;
}

function isReadyInProbe(root: FakeMemberRoot): boolean {
  const { stdout } = root.call(buildCall('probe', { nonce: 'nonce' }));
  return parseReady(parseFrame(stdout, 'nonce').value.parts) === 'ready';
}

test.for([
  { host: 'an idle host', pressure: 0, delayS: 2 },
  { host: 'an overloaded host', pressure: 63, delayS: 10 },
])('on $host, a slow daemon that is ready in the probe is ready in the stop checks', ({ pressure, delayS }) => {
  const root = createMember(delayS);
  root.put('proc/pressure/memory', `some avg10=${pressure}.00 avg60=0.00 avg300=0.00 total=0\n`);
  expect(isReadyInProbe(root)).toBe(true);
  expect(readMaintenanceFacts(root).operations).toEqual({ ok: true, value: [] });
});

test.for([
  { tool: 'systemctl', code: 124 },
  { tool: 'curl', code: 28 },
])('a timeout of $tool is not reported like a stopped daemon', ({ tool, code }) => {
  const stopped = readMaintenanceFacts(members.stopped()).operations;
  const root = createMember(0);
  root.standIn(tool, `#!/bin/sh\nexit ${code}\n`);
  const { operations } = readMaintenanceFacts(root);
  expect(operations.ok).toBe(false);
  expect(operations).not.toEqual(stopped);
});

test.for([
  { logind: 'times out', code: 124, isUnread: true },
  { logind: 'is not running', code: 1, isUnread: false },
])('if logind $logind, whether the inhibitors are unread is $isUnread', ({ code, isUnread }) => {
  const root = createMember(0);
  root.put('usr/bin/systemd-inhibit', `#!/bin/sh\nexit ${code}\n`, 0o755);
  expect('inhibitorsError' in readMaintenanceFacts(root)).toBe(isUnread);
});
