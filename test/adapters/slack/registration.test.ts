/** Checks that the Slack manifests in deploy/ match the command definitions in both Socket Mode and HTTP mode. */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { COMMANDS } from '../../../commands/index.ts';
import { buildManifest, SCOPES } from '../../../src/adapters/slack/registration.ts';

test.each([
  ['socket', 'slack-manifest.yaml'],
  ['http', 'slack-manifest-http.yaml'],
] as const)('ships a manifest for %s mode that matches the command definitions', (mode, file) => {
  const text = readFileSync(new URL(`../../../deploy/${file}`, import.meta.url), 'utf8');
  expect(parse(text)).toEqual(buildManifest(COMMANDS, mode));
});

test('requests no scope that reads message history', () => {
  expect(SCOPES.map(({ name }) => name).filter((name) => name.includes('history'))).toEqual([]);
});

test('lists exactly the requested scopes in docs/reference/integrations.md', () => {
  const page = readFileSync(new URL('../../../docs/reference/integrations.md', import.meta.url), 'utf8');
  const documented = [...page.matchAll(/`([a-z_]+:[a-z]+|commands)`/g)].map(([, name]) => name);
  const requested = new Set([...SCOPES.map(({ name }) => name), 'connections:write']);
  expect(new Set(documented)).toEqual(requested);
});
