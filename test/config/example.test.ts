import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { parseEnvFile } from '../../src/config/env-file.ts';
import { VARIABLES } from '../../src/config/variables.ts';
import { requireConfig } from './support.ts';

const read = (path: string): string => readFileSync(new URL(`../../${path}`, import.meta.url), 'utf8');

const EXAMPLE = read('deploy/clusters.example.yaml');

test('the example clusters.yaml gives nobody a role, and has no channel, jump host or window', () => {
  const [cluster] = requireConfig({ yaml: EXAMPLE }).clusters;
  expect(cluster).toMatchObject({ channels: { slack: null, discord: null }, ssh: { jump: null }, changeWindow: null });
  expect(cluster.roles).toEqual({ operators: [], approvers: [] });
  expect([...(cluster.people ?? []), ...(cluster.notify ?? [])]).toEqual([]);
});

test('the placeholders of the example are valid once they are uncommented', () => {
  const placeholder = /^( *)# (?= |(?:people|description|jump|channels|notify|roles|changeWindow|updateSchedule):)/gm;
  const config = requireConfig({ yaml: EXAMPLE.replaceAll(placeholder, '$1') });
  expect(config.clusters).toEqual([
    {
      name: 'prod',
      people: [['slack:U01ALICE', 'discord:2233', 'console:alice']],
      description: 'Rack A',
      updateSchedule: { week: 2, day: 'tue', time: '02:00', timezone: 'UTC', options: { security: true } },
      members: [
        { name: 'm1', host: '10.0.0.1', port: 22 },
        { name: 'm2', host: '10.0.0.2', port: 22 },
        { name: 'm3', host: 'fd00::3', port: 22 },
      ],
      ssh: {
        client: 'node-ssh',
        user: 'lockstep-member',
        keyPath: '/home/op/.ssh/lockstep',
        access: 'restricted',
        agent: false,
        knownHostsPath: '/home/op/.ssh/known_hosts',
        sudo: false,
        jump: 'bastion.example.net',
        timeoutMs: 10_000,
      },
      channels: { slack: 'C0123456789', discord: '112233445566778899' },
      notify: ['slack:group:S01ONCALL'],
      roles: {
        operators: ['console:alice', 'slack:U01ALICE'],
        approvers: ['console:bob', 'slack:group:S01ONCALL', 'discord:role:42'],
      },
      approvals: {
        required: 1,
        allowRequester: false,
        expiresMs: 900_000,
        scheduledExpiresMs: 86_400_000,
        console: true,
        breakGlass: [],
      },
      changeWindow: {
        days: ['mon', 'tue', 'wed', 'thu'],
        from: '01:00',
        to: '05:00',
        timezone: 'UTC',
        exemptRepairs: true,
      },
      backups: { keep: 5, olderThanMs: 2_592_000_000 },
      guests: false,
      reboot: { returnTimeoutS: 1200, settleS: 60, evacuationTimeoutS: 3600 },
      watchEveryMs: 60_000,
    },
  ]);
});

test('.env.example lists every variable and no unknown ones', () => {
  const text = read('.env.example');
  expect([...parseEnvFile('.env', text).lines.keys()].toSorted()).toEqual([...VARIABLES].toSorted());
  const config = requireConfig({ dotEnv: text });
  expect(config).toMatchObject({ slack: null, discord: null, secrets: [], logLevel: 'info', warnings: [] });
  expect(config.dataDir).toBe('/home/op/.local/state/lockstep');
});
