/** Lints `deploy/Dockerfile` and checks it against what the other files in `deploy/` expect of the image. */
import { existsSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { validate } from 'dockerfile-utils';
import { expect, test } from 'vitest';
import { parseAllDocuments } from 'yaml';

const repoPath = (path) => fileURLToPath(new URL(`../../../${path}`, import.meta.url));
const read = (path) => readFileSync(repoPath(path), 'utf8');
const dockerfile = read('deploy/Dockerfile');
const [statefulSet] = parseAllDocuments(read('deploy/kubernetes.yaml'), { version: '1.1' }).map((one) => one.toJS());
const { containers, securityContext } = statefulSet.spec.template.spec;

test('the Dockerfile passes the linter', () => {
  expect(validate(dockerfile)).toEqual([]);
  expect(validate(dockerfile.replace('HEALTHCHECK --interval', 'HEALTHCHECK --every'))).toHaveLength(1);
});

test('the image uses the same user, paths and arguments as the Kubernetes manifest', () => {
  const [user, group] = /^USER (\d+):(\d+)$/m.exec(dockerfile)?.slice(1).map(Number) ?? [];
  expect(securityContext).toMatchObject({ runAsUser: user, runAsGroup: group, fsGroup: group });
  const literalEnv = containers[0].env.filter(({ value }) => value !== undefined);
  for (const { name, value } of literalEnv) expect(dockerfile).toContain(`${name}=${value}`);
  expect(dockerfile).toContain(`CMD ${JSON.stringify(containers[0].args).replace(',', ', ')}`);
});

test('the build context includes only the files that the build needs', () => {
  const [first, ...rest] = read('deploy/Dockerfile.dockerignore').trim().split('\n');
  expect(first).toBe('*');
  const included = rest.map((line) => line.replace(/^!/, ''));
  expect(included.filter((path) => !existsSync(repoPath(path)))).toEqual([]);
  expect(included).not.toContain('.env');
  const copied = [...dockerfile.matchAll(/\/opt\/lockstep\/(\S+) /g)].map(([, path]) => path);
  const generated = ['dist', 'node_modules'];
  expect(copied.filter((path) => !path.startsWith('dist/') && ![...included, ...generated].includes(path))).toEqual([]);
});
