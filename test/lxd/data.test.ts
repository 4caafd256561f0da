import { describe, expect, test } from 'vitest';
import { findRelease } from '../../src/domain/observation/release.ts';
import { logPatterns, mislabeledBuilds, releaseTable } from '../../src/lxd/data/index.ts';

test.each(['Failed to begin transaction', 'Failed beginning transaction'])(
  'matches the variant "%s" of the no-leader error',
  (message) => {
    const line = `Error: ${message}: context deadline exceeded`;
    expect(logPatterns.filter(({ pattern }) => pattern.test(line)).map(({ id }) => id)).toContain('cli_tx');
  },
);

describe('release table', () => {
  test("lists as many unique extension names as each release's count", () => {
    expect(releaseTable.releases.length).toBeGreaterThan(80);
    for (const release of releaseTable.releases) {
      const names = releaseTable.extensionNames(release.version);
      expect(names.length, release.version).toBe(release.extensions);
      expect(new Set(names).size, release.version).toBe(names.length);
      expect(names[0], release.version).toBe('storage_zfs_remove_snapshots');
    }
  });

  test('lists the 15 extensions that upstream added between 5.21.2 and 5.21.3', () => {
    const before = new Set(releaseTable.extensionNames('5.21.2'));
    expect(releaseTable.extensionNames('5.21.3').filter((name) => !before.has(name))).toEqual([
      'instance_import_conversion',
      'instance_create_start',
      'devlxd_images_vm',
      'instance_protection_start',
      'disk_io_bus_virtio_blk',
      'metadata_configuration_entity_types',
      'network_allocations_ovn_uplink',
      'network_ovn_uplink_vlan',
      'shared_custom_block_volumes',
      'metrics_api_requests',
      'projects_limits_disk_pool',
      'access_management_tls',
      'state_logical_cpus',
      'vm_limits_cpu_pin_strategy',
      'gpu_cdi',
    ]);
  });

  test.each([
    ['5.21.2', 387, 73, false],
    ['5.21.3', 402, 73, false],
    ['5.21.4', 433, 73, true],
    ['5.0.2', 318, 60, false],
    ['5.0.9', 340, 60, false],
    ['4.0.9', 220, 30, false],
    ['6.3', 420, 73, false],
    ['6.4', 429, 73, true],
    ['6.9', 475, 87, true],
  ])('records %s with %i extensions, schema %i and upstream fix %s', (version, extensions, schema, hasFix) => {
    expect(findRelease(releaseTable, version)).toMatchObject({ extensions, schema, hasFix });
  });

  test('only appends extensions within an LTS series', () => {
    for (const series of ['5.0', '5.21']) {
      const lists = releaseTable.releases
        .filter((release) => release.series === series)
        .map((release) => releaseTable.extensionNames(release.version));
      expect(lists.length).toBeGreaterThan(5);
      lists.slice(1).forEach((list, at) => {
        expect(list.slice(0, lists[at]?.length)).toEqual(lists[at]);
      });
    }
  });

  test('has no extension names for an unknown version', () => {
    expect(releaseTable.extensionNames('9.9')).toEqual([]);
  });

  test('gives each mislabeled build a different count from the release on its label', () => {
    expect(mislabeledBuilds.length).toBeGreaterThan(0);
    for (const build of mislabeledBuilds) {
      expect(findRelease(releaseTable, build.label)?.extensions).not.toBe(build.extensions);
    }
  });
});

describe('log patterns', () => {
  test('have unique IDs', () => {
    expect(new Set(logPatterns.map((entry) => entry.id)).size).toBe(logPatterns.length);
  });
});
