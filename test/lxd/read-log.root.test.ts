/**
 * `read-log` with the real journald, which the lab and the simulator only imitate.
 *
 * @covers src/lxd/member/commands/read-log.sh src/lxd/member/lib/journal.sh
 */
import { writeFileSync } from 'node:fs';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { buildCall } from '../../src/lxd/call.ts';
import { parseFrame } from '../../src/lxd/parse/frame.ts';
import { parseMemberLog } from '../../src/lxd/parse/listings.ts';
import { buildCallScript } from '../../src/lxd/program.ts';
import { type IsolatedSystem, startIsolatedSystem } from '../support/installation/own-system.ts';

const SECRET = 'c0ffee5ec2e7';
const TIME = 'time="2026-11-23T03:01:25Z"';
/** journald splits the debug line into three entries, of which only the first has a level. */
const OUTPUT = [
  '=> Starting LXD',
  `${TIME} level=debug msg="WriteJSON\\n\\t{\\n\\t\\t\\"user-data\\": \\"${SECRET.repeat(8200)}\\"\\n\\t}" http_code=200`,
  `${TIME} level=error msg="Failed to start the daemon"`,
  'Error: the last line',
];

let system: IsolatedSystem;

beforeAll(async () => {
  system = await startIsolatedSystem();
  writeFileSync(system.hostPath('/root/output'), `${OUTPUT.join('\n')}\n`);
  // The system is a copy of this machine, which can have Debian's LXD. The snap's directory takes precedence.
  expect(system.exec('mkdir -p /var/snap/lxd/common')).toMatchObject({ code: 0 });
  // The service stays alive until journald has attributed its lines to it.
  const service = `systemd-run -q -u snap.lxd.daemon.service -p SyslogIdentifier=lxd.daemon tail -n +1 -f /root/output`;
  const wait = `until journalctl -u snap.lxd.daemon.service | grep 'the last line' >/dev/null; do sleep 0.1; done`;
  expect(system.exec(`${service}; ${wait}`)).toMatchObject({ code: 0 });
  expect(system.exec(`journalctl -u snap.lxd.daemon.service | grep ${SECRET} | grep -vc level=debug`).said).toBe('2\n');
});

afterAll(() => system.close());

test.each([
  [{ lines: 100 }, null],
  [{ lines: 100, since: 3600 }, null],
  [{ lines: 3 }, 'size'],
])('with %j, the newest lines are sent and no piece of a debug line', (args, limit) => {
  const { said } = system.exec('sh', buildCallScript(buildCall('read-log', { nonce: 'n', ...args })));
  expect(said).not.toContain(SECRET);
  const frame = parseFrame(Buffer.from(said), 'n');
  if (!frame.ok) throw new Error(frame.error.text);
  const log = parseMemberLog({ member: 'm1', parts: frame.value.parts }, args.lines);
  expect(log).toMatchObject({ value: { limit } });
  expect(log.ok && log.value.lines.filter(({ program }) => program === 'lxd.daemon').map(({ text }) => text)).toEqual([
    '=> Starting LXD',
    'level=error msg="Failed to start the daemon"',
    'Error: the last line',
  ]);
});
