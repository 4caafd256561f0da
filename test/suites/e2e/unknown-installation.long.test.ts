/**
 * A healthy cluster whose Incus comes from an RPM: it has Debian's daemon path, another socket and no dpkg.
 *
 * @covers src/*packaging*
 */
import { rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import { buildLayout } from '../../../src/simulator/host/layout.ts';
import { findLastData, openSimulatedConsole } from '../../support/e2e/simulated-console.ts';

test('Incus from an RPM is reported as unknown, and no daemon is killed', async () => {
  const cluster = await openSimulatedConsole('shell', 'healthy', 'deb-incus');
  const replaceTool = (name: string, script: string): void => {
    const path = join(buildLayout(dirname(cluster.config)).bin, name);
    rmSync(path);
    writeFileSync(path, `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  };
  replaceTool('dpkg-query', 'exit 127');
  replaceTool('curl', 'exit 7');

  const lines = await cluster.type('alice', 'status rehearsal', 'recover rehearsal');
  const { findings, remediation } = findLastData(lines, 'status');
  expect(findings.map(({ kind }) => kind)).toEqual(['not-a-snap']);
  expect(remediation).toMatchObject([{ action: 'investigate', commands: [] }]);
  expect(findLastData(lines, 'refusal').reasons).toMatchObject([{ code: 'not-a-snap' }]);
});
