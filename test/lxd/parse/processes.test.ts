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

/** Returns a container that started after an LXCFS which still runs. */
function parseContainer(more) {
  const processes = part(`90/cmdline:/common/var/lib/lxcfs\u0000100/cmdline:${MATCHES[0]}\0`);
  const started = part([90, 100].map((pid) => `${pid} (x) S ${'0 '.repeat(18)}${pid}\n`).join(''));
  return parseProcesses(new Map(Object.entries({ processes, started, ...more }))).value.instances.running[0];
}

test.each([
  ['was not needed', {}, 90],
  ['passed', { 'lxcfs-errors': part('') }, 90],
  ['failed', { 'lxcfs-errors': part("'100/../101/root/proc/meminfo': Transport endpoint is not connected", 1) }, null],
  ['timed out', { 'lxcfs-errors': part('', 124) }, undefined],
])("the test of a container's LXCFS %s", (_, parts, lxcfs) => {
  expect(parseContainer(parts).lxcfs).toBe(lxcfs);
});

test('only a process that is listed as exited has ended', () => {
  const hasEnded = (exited: string) => parseContainer({ exited: part(exited) }).hasEnded;
  expect(['100\n', '90\n', ''].map(hasEnded)).toEqual([true, undefined, undefined]);
});

test.each([
  ['timed out', { http: part('resources 200\nrecords 000\n', 28) }, true],
  ['timed out without curl', { 'records-text': part('', 124) }, true],
  ['came after a request that failed', { http: part('ready 200\nglobal 200\nmembers 000\n', 28) }, true],
  ['were not requested from a daemon that waits', { http: part('ready 503\nglobal 200\n', 22) }, false],
  ['need a database that does not answer', { http: part('ready 200\nglobal 500\n', 22) }, false],
  ['arrived', { http: part('resources 200\nrecords 200\n') }, false],
  ['were not requested by an older program', { http: part('resources 200\n') }, false],
])('instance records that %s', (_, parts, hasFailed) => {
  expect(findRecordsFailure(new Map(Object.entries(parts))) !== null).toBe(hasFailed);
});
