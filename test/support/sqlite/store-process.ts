/**
 * A child process that opens a data directory, for lock and crash tests. It prints one JSON line per event to stdout.
 * The first argument selects the mode:
 *
 * - `hold`: opens the store and keeps it open until killed.
 * - `touch`: opens the store, appends one entry and closes it.
 * - `race`: appends entries forever, printing each only after its commit.
 * - `runs`: drafts, approves and executes runs forever, one per cluster, printing each committed change.
 * - `tear`: starts a multi-row transaction and kills itself before the commit.
 *
 * If the last argument is `ordinary-user`, a root process drops its privileges before it opens the store.
 */
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { openDatabase } from '../../../src/adapters/sqlite/driver.ts';
import { openConnection } from '../../../src/adapters/sqlite/connection.ts';
import { getDataFiles } from '../../../src/adapters/sqlite/data-files.ts';
import { openStore, type SqliteStore } from '../../../src/adapters/sqlite/open-store.ts';
import { insertDraftRun } from '../../../src/adapters/sqlite/runs.ts';
import { requireClusterName, requireRunId } from '../../../src/domain/common/ids.ts';
import { aDraft, anApproval, anEntry, aRun, M1, STEP, T0 } from '../contract/store-fixtures.ts';

const [mode = '', dataDir = '', lockWait = '0', user] = process.argv.slice(2);

/** The conventional user id of `nobody`. The account does not have to exist. */
const UNPRIVILEGED_UID = 65_534;

/**
 * Drops root privileges, because root passes every permission check. All code must be loaded first, since an
 * unprivileged user may not be able to read it.
 */
function dropPrivileges(): void {
  if (process.getuid?.() !== 0) return;
  openDatabase(':memory:').close();
  process.setgroups?.([]);
  process.setgid?.(UNPRIVILEGED_UID);
  process.setuid?.(UNPRIVILEGED_UID);
}

/** Prints an event immediately, so that no output is left in a buffer when the process is killed. */
function emit(event: object): void {
  process.stdout.write(`${JSON.stringify(event)}\n`);
}

function open(): SqliteStore | null {
  const opened = openStore({
    dataDir,
    command: `store-process ${mode}`,
    clock: { nowMs: () => T0 },
    lockWaitMs: Number(lockWait),
  });
  if (opened.ok) {
    emit({ kind: 'opened', pid: process.pid });
    return opened.value;
  }
  emit({ kind: 'refused', problem: opened.error });
  return null;
}

function collectGarbage(): void {
  setFlagsFromString('--expose-gc');
  runInNewContext('gc')();
}

async function appendForever(store: SqliteStore): Promise<never> {
  for (;;) {
    const [entry] = await store.appendTimeline([anEntry('x'.repeat(300))], T0);
    emit({ kind: 'committed', sequence: entry?.sequence });
  }
}

async function executeRunsForever(store: SqliteStore): Promise<never> {
  for (let n = 0; ; n += 1) {
    const id = requireRunId(`r${n.toString(36).padStart(6, '0')}`);
    const run = aRun({ id, cluster: requireClusterName(`c${n}`) });
    const entries = [anEntry('one', { run: id }), anEntry('two', { run: id })];
    const step = { run: id, step: STEP, member: M1, at: T0, entries };
    const change = { run: id, at: T0, explanation: null, entries };
    const emitStage = (stage: string): void => emit({ kind: 'stage', run: id, stage });
    await store.draftRun(aDraft(run, { entries }));
    emitStage('drafted');
    await store.decide({
      run: id,
      record: anApproval('console:bob'),
      required: 1,
      entries,
      tokenHash: `token-of-${id}`,
    });
    emitStage('approved');
    await store.changeState({ ...change, from: ['approved'], to: 'running' });
    emitStage('running');
    await store.recordIntent(step);
    emitStage('intent');
    await store.recordOutcome({ ...step, state: 'done', exitCode: 0, note: null, output: null });
    emitStage('outcome');
  }
}

function crashInTransaction(): void {
  const connection = openConnection({ files: getDataFiles(dataDir), maxPageCount: null });
  if (!connection.ok) throw new Error(connection.error.text);
  connection.value.commit(() => {
    insertDraftRun(connection.value, aDraft());
    process.kill(process.pid, 'SIGKILL');
  });
}

if (user === 'ordinary-user') dropPrivileges();
if (mode === 'tear') {
  crashInTransaction();
} else {
  const store = open();
  if (store === null) process.exitCode = 2;
  else if (mode === 'hold') {
    setInterval(() => {}, 60_000);
    // Collect garbage in a later event loop turn, when this scope no longer references the store.
    setTimeout(() => {
      collectGarbage();
      emit({ kind: 'collected' });
    }, 0);
  } else if (mode === 'race') await appendForever(store);
  else if (mode === 'runs') await executeRunsForever(store);
  else {
    await store.appendTimeline([anEntry('touched')], T0);
    emit({ kind: 'head', head: store.timelineHead() });
    await store.close();
  }
}
