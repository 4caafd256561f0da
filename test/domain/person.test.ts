import { expect, test } from 'vitest';
import { formatPerson, toPrincipal } from '../../src/domain/common/person.ts';
import { aPerson } from '../support/observation/cluster.ts';

test('identifies a person by platform and ID, as in the configuration', () => {
  expect(toPrincipal(aPerson('slack:U0123'))).toBe('slack:U0123');
  expect(toPrincipal(aPerson('console:bob'))).toBe('console:bob');
});

test('formats a chat user as the display name, and a console user as the claimed name plus the OS user', () => {
  expect(formatPerson({ ...aPerson('discord:42'), displayName: 'Bob' })).toBe('Bob');
  expect(formatPerson(aPerson('console:bob'))).toBe('console:bob (OS user root)');
  expect(formatPerson({ ...aPerson('console:bob'), osUser: null })).toBe('console:bob (OS user unknown)');
});
