/** Detecting terminal capabilities from the environment. */
import { expect, test } from 'vitest';
import { readTerminal } from '../../src/config/terminal.ts';

const TERM = 'xterm-256color';

test.each([
  ['a terminal', true, { TERM }, { hasColors: true, hasCursor: true }],
  ['NO_COLOR', true, { TERM, NO_COLOR: '1' }, { hasColors: false, hasCursor: true }],
  ['an empty NO_COLOR', true, { TERM, NO_COLOR: '' }, { hasColors: true, hasCursor: true }],
  ['a dumb terminal', true, { TERM: 'dumb' }, { hasColors: false, hasCursor: false }],
  ['a pipe', false, { TERM }, { hasColors: false, hasCursor: false }],
  ['a pipe with FORCE_COLOR', false, { TERM, FORCE_COLOR: '1' }, { hasColors: true, hasCursor: false }],
  ['FORCE_COLOR=0', true, { TERM, FORCE_COLOR: '0' }, { hasColors: false, hasCursor: true }],
])('detects color and cursor support for %s', (_name, isTTY, environment, terminal) => {
  expect(readTerminal({ isTTY }, environment)).toEqual(terminal);
});
