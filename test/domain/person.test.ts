import { expect, test } from 'vitest';
import { formatPerson, toPrincipal } from '../../src/domain/policy/person.ts';
import { aPerson } from '../support/cluster.ts';

test('a person is named by platform and id in the configuration', () => {
  expect(toPrincipal(aPerson('slack:U0123'))).toBe('slack:U0123');
  expect(toPrincipal(aPerson('console:bob'))).toBe('console:bob');
});

test('in words, a person of a chat is the name that is shown there; one of the console only asserts it', () => {
  expect(formatPerson({ ...aPerson('discord:42'), displayName: 'Bob' })).toBe('Bob');
  expect(formatPerson(aPerson('console:bob'))).toBe('console:bob (OS user root)');
  expect(formatPerson({ ...aPerson('console:bob'), osUser: null })).toBe('console:bob (OS user unknown)');
});
