import { expect, test } from 'vitest';
import { findRecordsFailure } from '../../../src/lxd/parse/instance-records.ts';
import { parseProcesses } from '../../../src/lxd/parse/processes.ts';

const part = (text, code = 0) => ({ code, bytes: Buffer.from(text) });

/** One container and one virtual machine of each installation, as the probe's patterns cut them. */
const MATCHES = [
  '[lxc monitor] /var/snap/lxd/common/lxd/containers snap-c',
  '/common/lxd/logs/snap-vm/qemu.pid',
  '[lxc monitor] /var/lib/lxd/containers deb-c',
  '/log/lxd/deb-vm/qemu.pid',
  '[lxc monitor] /var/lib/incus/containers incus-c',
  '/run/incus/incus-vm/qemu.pid',
  '[lxc monitor] /var/lib/lxc plain',
];

test.each([
  ['snap-lxd', ['snap-c', 'snap-vm']],
  ['deb-lxd', ['deb-c', 'deb-vm']],
  ['deb-incus', ['incus-c', 'incus-vm']],
])('%s counts only the instances of its own installation', (id, names) => {
  const processes = part(MATCHES.map((text, index) => `${100 + index}/cmdline:${text}\0`).join(''));
  const table = parseProcesses(new Map(Object.entries({ processes, packaging: part(`id ${id}\n`) })));
  expect(table.value.instances.running.map(({ name }) => name)).toEqual(names);
});

test.each([
  ['timed out', { http: part('resources 200\nrecords 000\n', 28) }, true],
  ['timed out without curl', { 'records-text': part('', 124) }, true],
  ['arrived', { http: part('resources 200\nrecords 200\n') }, false],
  ['were not requested by an older program', { http: part('resources 200\n') }, false],
])('instance records that %s', (_, parts, hasFailed) => {
  expect(findRecordsFailure(new Map(Object.entries(parts))) !== null).toBe(hasFailed);
});
