/** Runs the member step `reset-database` on fake members. */
import { readdirSync, readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import type { FakeMemberRoot } from '../support/member/member-root.ts';
import {
  BACKUP_STEP,
  describeEachPackaging,
  RUN,
  runPostconditionCheck,
  runStep,
} from '../support/member/step-members.ts';

const RESET = { kind: 'reset-database', run: RUN } as const;

function encodeMetadata(version: bigint, term: bigint, vote = 0n, format = 1n): Buffer {
  const bytes = Buffer.alloc(32);
  for (const [index, value] of [format, version, term, vote].entries()) bytes.writeBigUInt64LE(value, index * 8);
  return bytes;
}

const VALID = encodeMetadata(3n, 6n, 2n);
const FIRST_TERM = { metadata1: encodeMetadata(1n, 1n) };

describeEachPackaging(({ members, commonDir, databaseDir }) => {
  const GLOBAL = `${databaseDir}/global`;
  const SEGMENT = `${GLOBAL}/0000000000000001-0000000000000009`;

  function createMember(metadata: Readonly<Record<string, Buffer>> = {}): FakeMemberRoot {
    const root = members.stopped();
    root.put(SEGMENT, 'cut off');
    root.put(`${GLOBAL}/snapshot-1-1024-5`, 'snapshot');
    root.put(`${databaseDir}/local.db`, 'local');
    for (const [name, bytes] of Object.entries(metadata)) root.put(`${GLOBAL}/${name}`, bytes);
    return root;
  }

  function readGlobal(root: FakeMemberRoot): Readonly<Record<string, Buffer>> {
    return Object.fromEntries(
      readdirSync(root.at(GLOBAL)).map((name) => [name, readFileSync(root.at(`${GLOBAL}/${name}`))]),
    );
  }

  test.each([
    ['the newer of two valid files', { metadata1: VALID, metadata2: encodeMetadata(2n, 5n) }, { metadata1: VALID }],
    ['the second if it is newer', { metadata1: encodeMetadata(1n, 1n), metadata2: VALID }, { metadata2: VALID }],
    ['one of two with the same version', { metadata1: VALID, metadata2: VALID }, { metadata1: VALID }],
    ['the valid file', { metadata1: encodeMetadata(9n, 9n, 0n, 7n), metadata2: VALID }, { metadata2: VALID }],
    ['term 1 if both are missing', {}, FIRST_TERM],
    ['term 1 instead of a truncated file', { metadata2: VALID.subarray(0, 20) }, FIRST_TERM],
    ['term 1 instead of term 0', { metadata1: encodeMetadata(1n, 0n) }, FIRST_TERM],
    ['term 1 instead of an absurd term', { metadata1: encodeMetadata(1n, 2n ** 40n + 1n) }, FIRST_TERM],
  ])('leaves only a raft term, so that raft ID 1 founds no new database: %s', (_name, before, after) => {
    const root = createMember(before);
    runStep(root, BACKUP_STEP);
    expect(runStep(root, RESET).status).toBe('done');
    expect(readGlobal(root)).toEqual(after);
    expect(root.read(`${databaseDir}/local.db`)).toBe('local');
  });

  test('does not discard the new copy when it is sent again', () => {
    const root = createMember();
    runStep(root, BACKUP_STEP);
    expect(runPostconditionCheck(root, RESET)).toBe('not-done');
    runStep(root, RESET);
    root.put(SEGMENT, 'from the leader');
    expect(runPostconditionCheck(root, RESET)).toBe('done');
    expect(runStep(root, RESET).status).toBe('already');
    expect(root.read(SEGMENT)).toBe('from the leader');
  });

  test('removes nothing without an intact backup of the stopped daemon', () => {
    const root = createMember();
    const refusal = { status: 'refused', values: { reason: 'no-verified-backup' } };
    expect(runStep(root, RESET)).toMatchObject(refusal);
    runStep(root, { ...BACKUP_STEP, consistent: false });
    expect(runStep(root, RESET)).toMatchObject(refusal);
    runStep(root, BACKUP_STEP);
    root.put(`${commonDir}/lockstep/${RUN}/database.tgz`, 'damaged');
    expect(runStep(root, RESET)).toMatchObject(refusal);
    expect(root.has(SEGMENT)).toBe(true);
  });

  test.each([
    ['active', 'lxd-started'],
    ['activating', 'lxd-started'],
    ['deactivating', 'lxd-started'],
    ['inactive', 'process'],
    ['failed', 'process'],
  ])('removes nothing if a daemon has started since the backup and its unit is %s', (state, reason) => {
    const root = createMember({ metadata1: VALID });
    expect(runStep(root, BACKUP_STEP).status).toBe('done');
    members.addDaemonProcess(root);
    members.setUnits(root, state);
    const before = readGlobal(root);
    expect(runStep(root, RESET)).toMatchObject({ status: 'refused', values: { reason } });
    expect([readGlobal(root), runPostconditionCheck(root, RESET)]).toEqual([before, 'not-done']);
  });

  test('removes nothing while a socket is active, because any client could start the daemon', () => {
    const root = createMember({ metadata1: VALID });
    expect(runStep(root, BACKUP_STEP).status).toBe('done');
    members.setUnits(root, 'inactive', 'active');
    const before = readGlobal(root);
    expect(runStep(root, RESET)).toMatchObject({ status: 'refused', values: { reason: 'socket-active' } });
    expect(readGlobal(root)).toEqual(before);
  });

  test.each([
    ['grep', 'processes'],
    ['systemctl', 'systemctl'],
  ])('removes nothing if %s times out, so that a daemon may be running', (program, reason) => {
    const root = createMember({ metadata1: VALID });
    expect(runStep(root, BACKUP_STEP).status).toBe('done');
    root.standIn(program, '#!/bin/sh\nexit 124\n');
    const before = readGlobal(root);
    expect(runStep(root, RESET)).toMatchObject({ status: 'failed', values: { reason } });
    expect(readGlobal(root)).toEqual(before);
  });
});
