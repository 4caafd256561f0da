/** Copies a file of several chunks through a real sshd, with each client and access mode. */
import { createHash, randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { describe, expect, onTestFinished, test } from 'vitest';
import { requireMemberName, requireRunId } from '../../../src/domain/common/ids.ts';
import { relayFile } from '../../../src/engine/relay-file.ts';
import { PROGRAM_PATH } from '../../../src/lxd/program.ts';
import { TRANSFER_CHUNK_BYTES } from '../../../src/lxd/transfer.ts';
import { installProgram } from '../../support/member/installed-program.ts';
import { FakeMemberRoot, SNAP_COMMON_DIR } from '../../support/member/member-root.ts';
import { describeEachClient } from '../../support/ssh/harness.ts';
import { findSshdSkipReason, startSshd } from '../../support/ssh/sshd.ts';
import { createMemoryLog } from '../../support/ssh/system.ts';

const RUN = requireRunId('r123abc');
const FILE = `${SNAP_COMMON_DIR}/lockstep/${RUN}/transfer-database`;
const hash = (bytes: Uint8Array) => createHash('sha256').update(bytes).digest('hex');

const skipReason = findSshdSkipReason();

describe.skipIf(skipReason !== null)(skipReason === null ? 'sshd' : `sshd (skipped: ${skipReason})`, () =>
  describeEachClient((harness) => {
    test.for(['shell', 'restricted'] as const)('copies binary chunks in %s access mode', async (access) => {
      // One root serves as both members, because the source file and the draft have different names.
      const root = new FakeMemberRoot();
      onTestFinished(() => root.dispose());
      installProgram(root, 'allow disaster\n');
      const content = Buffer.concat([randomBytes(2 * TRANSFER_CHUNK_BYTES), Buffer.from('SECRET\nlockstep-begin\n\n')]);
      root.put(FILE, content);
      root.put(`${FILE}.sha256`, `${hash(content)}\n`);
      const config =
        access === 'shell'
          ? `SetEnv LOCKSTEP_ROOT=${root.path} PATH=${root.at('bin')}:/usr/bin:/bin`
          : `ForceCommand ${root.at(PROGRAM_PATH)} --ssh`;
      const sshd = await startSshd({ authorizedKeys: [harness.world().clientKey], config: [config] });
      onTestFinished(() => sshd.close());
      harness.world().writeKnownHosts(sshd.knownHostsText());
      const log = createMemoryLog();
      const transport = harness.transport({ log });

      const copied = await relayFile({
        params: { kind: 'receive-file', run: RUN, file: 'database', from: requireMemberName('m1') },
        to: requireMemberName('m2'),
        runArguments: {},
        exec: (name, request) =>
          transport.exec(harness.world().target({ port: sshd.port, name }, { user: sshd.user, access }), request),
        getRemainingMs: () => 60_000,
        onProgress: async () => true,
      });

      expect(copied).toEqual({ ok: true, value: hash(content) });
      expect(hash(readFileSync(root.at(`${FILE}.draft`)))).toBe(hash(content));
      expect(JSON.stringify([log.lines, root.journal()])).not.toContain('SECRET');
    });
  }),
);
