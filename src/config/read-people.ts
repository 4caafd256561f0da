/** The section `people`: which identities are one human, so that nobody approves their own plan from another platform. */
import { err, ok, type Result } from '../domain/base/result.ts';
import { checkedList } from './checked.ts';
import type { Advice } from '../words/advice.ts';
import { CLUSTER_FAULTS } from '../words/configuration/clusters.ts';
import { VALUE_FAULTS } from '../words/configuration/values.ts';
import { parsePrincipal } from './values.ts';
import { report, type Reading } from './yaml-document.ts';
import { type Field, readAnyFields } from './yaml-fields.ts';

export function readPeople(reading: Reading, field: Field | undefined): readonly (readonly string[])[] {
  const entries = field === undefined ? null : readAnyFields(reading, field, 'identities');
  const owners = new Map<string, string>();
  return [...(entries ?? [])].map(([name, entry]) => {
    const principals = checkedList(reading, entry, parseIdentity);
    for (const principal of principals) {
      const owner = owners.get(principal);
      if (owner !== undefined) report(reading, entry.line, entry.where, CLUSTER_FAULTS.identityTwice(principal, owner));
      owners.set(principal, name);
    }
    return principals;
  });
}

/** One person's own id: a group or everybody is nobody in particular. */
function parseIdentity(text: string): Result<string, Advice> {
  const parsed = parsePrincipal(text);
  if (!parsed.ok || !/^\*$|^slack:group:|^discord:role:/.test(text)) return parsed.ok ? ok(text) : parsed;
  return err(VALUE_FAULTS.onePerson(text));
}
