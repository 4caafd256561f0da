/** The manifests in deploy/ are what the definition says, in both modes. */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { COMMANDS } from '../../../commands/index.ts';
import { buildManifest, SCOPES } from '../../../src/adapters/slack/registration.ts';

test.each([
  ['socket', 'slack-manifest.yaml'],
  ['http', 'slack-manifest-http.yaml'],
] as const)('the manifest for %s is the definition', (mode, file) => {
  const text = readFileSync(new URL(`../../../deploy/${file}`, import.meta.url), 'utf8');
  expect(parse(text)).toEqual(buildManifest(COMMANDS, mode));
});

test('no scope reads what people write', () => {
  expect(SCOPES.map(({ name }) => name).filter((name) => name.includes('history'))).toEqual([]);
});

test('the page about Slack names every scope, and no other', () => {
  const page = readFileSync(new URL('../../../docs/slack.md', import.meta.url), 'utf8');
  const named = [...page.matchAll(/`([a-z_]+:[a-z]+|commands)`/g)].map(([, name]) => name);
  const ours = new Set([...SCOPES.map(({ name }) => name), 'connections:write']);
  expect(new Set(named)).toEqual(ours);
});
