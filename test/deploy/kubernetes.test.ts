/** `deploy/kubernetes.yaml` by Kubernetes' own schemas, and by what Lockstep promises to whoever keeps it alive. */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { parseAllDocuments } from 'yaml';
import { z } from 'zod';
import { VARIABLES } from '../../src/config/variables.ts';

const read = (path) => readFileSync(new URL(`../../${path}`, import.meta.url), 'utf8');
const { $defs } = JSON.parse(read('test/fixtures/kubernetes/schemas.json'));
const SCHEMAS = { StatefulSet: 'io.k8s.api.apps.v1.StatefulSet', Service: 'io.k8s.api.core.v1.Service' };
// Kubernetes reads YAML 1.1, where 0440 is octal.
const objects = parseAllDocuments(read('deploy/kubernetes.yaml'), { version: '1.1' }).map((one) => one.toJS());
const [set, service] = objects;
const { spec: pod, metadata } = set.spec.template;
const [container] = pod.containers;

function problemsOf(object) {
  const schema = z.fromJSONSchema({ $defs, $ref: `#/$defs/${SCHEMAS[object.kind]}` });
  return schema.safeParse(object).error?.issues ?? [];
}

test('Kubernetes knows every key, and takes every value', () => {
  expect(objects.map(({ kind }) => kind)).toEqual(Object.keys(SCHEMAS));
  expect(objects.flatMap(problemsOf)).toEqual([]);
  const misspelt = { ...set, spec: { ...set.spec, replica: 1 } };
  expect(problemsOf(misspelt)).toMatchObject([{ keys: ['replica'] }]);
});

test('names in it lead to each other', () => {
  const labels = metadata.labels;
  expect([set.spec.selector.matchLabels, service.spec.selector]).toEqual([labels, labels]);
  expect(set.spec.serviceName).toBe(service.metadata.name);
  const volumes = [
    ...pod.volumes.map(({ name }) => name),
    ...set.spec.volumeClaimTemplates.map((one) => one.metadata.name),
  ];
  expect(new Set(container.volumeMounts.map(({ name }) => name))).toEqual(new Set(volumes));
});

test('there is one, which has as much time to end as systemd gives it', () => {
  expect(set.spec.replicas).toBe(1);
  const seconds = /^TimeoutStopSec=(\d+)$/m.exec(read('deploy/lockstep.service'))?.[1];
  expect(pod.terminationGracePeriodSeconds).toBe(Number(seconds));
});

test('it is asked where it answers, and told only what it knows', () => {
  const probes = [container.livenessProbe, container.readinessProbe].map(({ httpGet }) => httpGet);
  expect(probes).toEqual(['/healthz', '/readyz'].map((path) => ({ path, port: 'metrics' })));
  const env = new Map(container.env.map(({ name, value }) => [name, value]));
  expect([...env.keys()].filter((name) => name !== 'CREDENTIALS_DIRECTORY' && !VARIABLES.includes(name))).toEqual([]);
  expect(container.ports).toEqual([{ name: 'metrics', containerPort: Number(env.get('LOCKSTEP_METRICS_PORT')) }]);
});
