/**
 * LXD's API for steps that run on a member that is a directory. The stand-in for `curl` is a shell script that hands its arguments
 * over two named pipes to a thread of this process: a start of Node for each call would cost more than all that is tested.
 */
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, constants, openSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { Worker } from 'node:worker_threads';
import { DRIVER } from '../../src/adapters/sqlite/driver.ts';
import { makeTemporaryDirectory } from './temporary-directory.ts';

/** One question at a time, as steps ask. An empty one ends the thread; who was killed meanwhile is not waited for. */
const THREAD = `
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

/** `answer` runs in the thread, so it may use nothing but its argument; it gives `{ code, out }` of curl, 0 and nothing by default. */
export function openApiThread(answer) {
  const folder = makeTemporaryDirectory();
  const [ask, told] = [join(folder.path, 'ask'), join(folder.path, 'told')];
  execFileSync('mkfifo', [ask, told]);
  const driver = createRequire(import.meta.url).resolve(DRIVER);
  const thread = new Worker(THREAD, { eval: true, workerData: { ask, told, driver, answer: String(answer) } });
  const exited = once(thread, 'exit');
  return {
    /** What `curl` is on a member. */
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
