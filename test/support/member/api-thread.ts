/**
 * A fake LXD API for steps that run against a `FakeMemberRoot` directory. The fake `curl` is a shell script that talks
 * to a worker thread of this process over two named pipes, because starting Node for every call would take longer than
 * the code under test.
 */
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, constants, openSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { Worker } from 'node:worker_threads';
import { DRIVER } from '../../../src/adapters/sqlite/driver.ts';
import { makeTemporaryDirectory } from '../system/temporary-directory.ts';

/**
 * Source of the worker thread. It serves one request at a time, as steps send them, and exits on an empty request. If
 * the calling process was killed, its reply is dropped.
 */
const WORKER_SOURCE = `
const fs = require('node:fs');
const { ask, told, driver, answer } = require('node:worker_threads').workerData;
const Database = require(driver);
const answerTo = eval('(' + answer + ')');
const pause = new Int32Array(new SharedArrayBuffer(4));
function openFor(pid) {
  for (;;) {
    try {
      return fs.openSync(told, fs.constants.O_WRONLY | fs.constants.O_NONBLOCK);
    } catch {
      try { process.kill(pid, 0); } catch { return null; }
      Atomics.wait(pause, 0, 0, 1);
    }
  }
}
for (;;) {
  const [pid, root, ...argv] = fs.readFileSync(ask, 'utf8').split('\\0').slice(0, -1);
  if (pid === undefined) break;
  const database = new Database(root + '/global.db');
  const { code = 0, out = '' } = answerTo({ root, argv, fs, database });
  database.close();
  const pipe = openFor(Number(pid));
  if (pipe === null) continue;
  fs.writeSync(pipe, code + '\\n' + out);
  fs.closeSync(pipe);
}
`;

/**
 * Starts the fake API. `answer` is serialized and runs in the worker thread, so it cannot use anything except its
 * argument. It returns curl's exit code and output as `{ code, out }`, which default to 0 and an empty string.
 */
export function startApiThread(answer) {
  const folder = makeTemporaryDirectory();
  const [ask, told] = [join(folder.path, 'ask'), join(folder.path, 'told')];
  execFileSync('mkfifo', [ask, told]);
  const driver = createRequire(import.meta.url).resolve(DRIVER);
  const thread = new Worker(WORKER_SOURCE, { eval: true, workerData: { ask, told, driver, answer: String(answer) } });
  const exited = once(thread, 'exit');
  return {
    /** The script to install as `curl` on a fake member. */
    curl: `#!/bin/sh
printf '%s\\0' "$$" "$LOCKSTEP_ROOT" "$@" >'${ask}'
{ read -r code; cat; } <'${told}'
exit "$code"
`,
    async close() {
      closeSync(openSync(ask, constants.O_WRONLY));
      await exited;
      folder.remove();
    },
  };
}
