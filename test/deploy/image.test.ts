/** `deploy/Dockerfile`, by a linter and by what the other files of `deploy/` expect of the image. */
import { existsSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { validate } from 'dockerfile-utils';
import { expect, test } from 'vitest';
import { parseAllDocuments } from 'yaml';

const place = (path) => fileURLToPath(new URL(`../../${path}`, import.meta.url));
const read = (path) => readFileSync(place(path), 'utf8');
const dockerfile = read('deploy/Dockerfile');
const [set] = parseAllDocuments(read('deploy/kubernetes.yaml'), { version: '1.1' }).map((one) => one.toJS());
const { containers, securityContext } = set.spec.template.spec;

test('a linter finds nothing in it', () => {
  expect(validate(dockerfile)).toEqual([]);
  expect(validate(dockerfile.replace('HEALTHCHECK --interval', 'HEALTHCHECK --every'))).toHaveLength(1);
});

test('it runs as the user that Kubernetes gives it, with the same paths', () => {
  const [user, group] = /^USER (\d+):(\d+)$/m.exec(dockerfile)?.slice(1).map(Number) ?? [];
  expect(securityContext).toMatchObject({ runAsUser: user, runAsGroup: group, fsGroup: group });
  const told = containers[0].env.filter(({ value }) => value !== undefined);
  for (const { name, value } of told) expect(dockerfile).toContain(`${name}=${value}`);
  expect(dockerfile).toContain(`CMD ${JSON.stringify(containers[0].args).replace(',', ', ')}`);
});

test('what is built from is let in, and nothing else', () => {
  const [first, ...rest] = read('deploy/Dockerfile.dockerignore').trim().split('\n');
  expect(first).toBe('*');
  const letIn = rest.map((line) => line.replace(/^!/, ''));
  expect(letIn.filter((path) => !existsSync(place(path)))).toEqual([]);
  expect(letIn).not.toContain('.env');
  const taken = [...dockerfile.matchAll(/\/opt\/lockstep\/(\S+) /g)].map(([, path]) => path);
  const made = ['dist', 'node_modules'];
  expect(taken.filter((path) => !path.startsWith('dist/') && ![...letIn, ...made].includes(path))).toEqual([]);
});
