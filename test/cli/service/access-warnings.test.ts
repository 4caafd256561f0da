import { expect, test } from 'vitest';
import { listAccessWarnings } from '../../../src/cli/service/access-warnings.ts';
import type { ClusterConfig } from '../../../src/domain/observation/cluster-config.ts';
import { aCluster } from '../../support/observation/cluster.ts';

const DEFAULT: ClusterConfig = {
  ...aCluster(),
  roles: { operators: [], approvers: [] },
  channels: { slack: 'C1', discord: null },
};

test('says nothing about a cluster with a channel and the default viewers', () => {
  expect(listAccessWarnings([DEFAULT])).toEqual([]);
});

test('names a cluster whose plans are posted in no chat', () => {
  expect(listAccessWarnings([{ ...DEFAULT, channels: { slack: null, discord: null } }])).toEqual([
    expect.stringMatching(/^No channel is set for prod/),
  ]);
});
