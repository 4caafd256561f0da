/**
 * Validates `deploy/kubernetes.yaml` against the Kubernetes schemas, and against Lockstep's health endpoints and
 * shutdown timeout. Checks the manual's Secret against the files of `lockstep init`.
 */
import { readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { expect, test } from 'vitest';
import { parseAllDocuments } from 'yaml';
import { z } from 'zod';
import { parseInitOptions } from '../../../src/cli/init/options.ts';
import { planConfig } from '../../../src/cli/init/plan.ts';
import { buildTarget } from '../../../src/cli/init/target.ts';
import { VARIABLES } from '../../../src/config/variables.ts';
import { PRIVATE_KEY, requireConfig } from '../../config/support.ts';
import { requirePage } from '../docs/pages.ts';

const read = (path) => readFileSync(new URL(`../../../${path}`, import.meta.url), 'utf8');
const { $defs } = JSON.parse(read('test/fixtures/kubernetes/schemas.json'));
const SCHEMAS = { StatefulSet: 'io.k8s.api.apps.v1.StatefulSet', Service: 'io.k8s.api.core.v1.Service' };
// Kubernetes reads YAML 1.1, where 0440 is octal.
const objects = parseAllDocuments(read('deploy/kubernetes.yaml'), { version: '1.1' }).map((one) => one.toJS());
const [statefulSet, service] = objects;
const { spec: pod, metadata } = statefulSet.spec.template;
const [container] = pod.containers;

function listSchemaIssues(object) {
  const schema = z.fromJSONSchema({ $defs, $ref: `#/$defs/${SCHEMAS[object.kind]}` });
  return schema.safeParse(object).error?.issues ?? [];
}

test('the manifest is valid according to the Kubernetes schemas', () => {
  expect(objects.map(({ kind }) => kind)).toEqual(Object.keys(SCHEMAS));
  expect(objects.flatMap(listSchemaIssues)).toEqual([]);
  const misspelled = { ...statefulSet, spec: { ...statefulSet.spec, replica: 1 } };
  expect(listSchemaIssues(misspelled)).toMatchObject([{ keys: ['replica'] }]);
});

test('selectors, the service name and volume names refer to each other correctly', () => {
  const labels = metadata.labels;
  expect([statefulSet.spec.selector.matchLabels, service.spec.selector]).toEqual([labels, labels]);
  expect(statefulSet.spec.serviceName).toBe(service.metadata.name);
  const volumes = [
    ...pod.volumes.map(({ name }) => name),
    ...statefulSet.spec.volumeClaimTemplates.map((one) => one.metadata.name),
  ];
  expect(new Set(container.volumeMounts.map(({ name }) => name))).toEqual(new Set(volumes));
});

test('runs one replica with the same shutdown timeout as the systemd unit', () => {
  expect(statefulSet.spec.replicas).toBe(1);
  const seconds = /^TimeoutStopSec=(\d+)$/m.exec(read('deploy/lockstep.service'))?.[1];
  expect(pod.terminationGracePeriodSeconds).toBe(Number(seconds));
});

test('probes the health endpoints on the metrics port and sets only known environment variables', () => {
  const probes = [container.livenessProbe, container.readinessProbe].map(({ httpGet }) => httpGet);
  expect(probes).toEqual(['/healthz', '/readyz'].map((path) => ({ path, port: 'metrics' })));
  const env = new Map(container.env.map(({ name, value }) => [name, value]));
  expect([...env.keys()].filter((name) => name !== 'CREDENTIALS_DIRECTORY' && !VARIABLES.includes(name))).toEqual([]);
  expect(container.ports).toEqual([{ name: 'metrics', containerPort: Number(env.get('LOCKSTEP_METRICS_PORT')) }]);
});

test('a rollout does not wait for a broken pod to become ready', () => {
  expect(statefulSet.spec.podManagementPolicy).toBe('Parallel');
});

const findBlock = (page, mark) => requirePage(page).blocks.find(({ marks }) => marks.includes(mark)).text;

/** Maps the name of each file that the manual's `lockstep init` writes for the service to its content. */
function renderInitFiles() {
  const options = parseInitOptions(findBlock('setup.md', 'for=init').trim().split(' ').slice(2)).value;
  const route = { destination: options.seed, hostName: 'm1', port: 22, proxy: null, hasKeyAlias: false };
  const file = { path: join(tmpdir(), 'clusters.yaml'), serviceOwner: null, existing: null };
  const target = buildTarget(file, options, null).value;
  const team = { channels: [], members: [] };
  const members = [{ name: 'm1', route }];
  const connection = { client: 'node-ssh', adminSshConfig: null };
  const plan = { file, target, members, team, schedule: null, access: target.access, ...connection };
  const files = [
    { path: target.keyPath, text: PRIVATE_KEY },
    { path: target.knownHostsPath, text: '' },
    { path: file.path, text: planConfig(plan, ['m1']).value.text },
  ];
  return Object.fromEntries(files.map(({ path, text }) => [basename(path), text]));
}

test("the manual's Secret has the files of lockstep init, and the pod can load them", () => {
  const token = `${'a'.repeat(24)}.test.${'b'.repeat(24)}`;
  const available = { ...renderInitFiles(), DISCORD_BOT_TOKEN: token };
  const recipe = findBlock('deployment.md', 'for=kubernetes');
  const names = [...recipe.matchAll(/--from-file=(\S+)/g)].map(([, name]) => name);
  expect(new Set(names)).toEqual(new Set(Object.keys(available)));

  const { name: volume, secret } = pod.volumes.find((candidate) => 'secret' in candidate);
  expect(recipe).toContain(`create secret generic ${secret.secretName} `);
  const { mountPath } = container.volumeMounts.find(({ name }) => name === volume);
  const mounted = { mode: secret.defaultMode, own: false, fixed: true };
  const config = requireConfig({
    files: Object.fromEntries(names.map((name) => [join(mountPath, name), { ...mounted, text: available[name] }])),
    env: Object.fromEntries(container.env.map(({ name, value }) => [name, value])),
    options: { cwd: '/', clusters: 'required' },
  });
  expect(config).toMatchObject({ clusters: [{ name: 'prod' }], discord: { token }, warnings: [] });
});
