/**
 * Validates `deploy/kubernetes.yaml` against the Kubernetes schemas, and against Lockstep's health endpoints and
 * shutdown timeout.
 */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { parseAllDocuments } from 'yaml';
import { z } from 'zod';
import { VARIABLES } from '../../../src/config/variables.ts';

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
