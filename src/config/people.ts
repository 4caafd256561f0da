/** The names under `people`, which stand for all identities of a person wherever principals are listed. */
import * as z from 'zod';
import { isChatPrincipal } from '../domain/common/person.ts';
import { quoteForError } from '../domain/common/quoting.ts';
import { err, ok } from '../domain/common/result.ts';
import { findClosestName } from './did-you-mean.ts';
import { parseIdentity, parseMentionTarget, parsePrincipal } from './values.ts';
import { readYaml } from './yaml-document.ts';
import { buildField, type Field, findField } from './yaml-fields.ts';
import { parseValidItems, textAs } from './yaml-schema.ts';

/** The valid identities of each person, by name. */
export type People = ReadonlyMap<string, readonly string[]>;

export const IDENTITY = textAs(parseIdentity);

/** Reads `people` ahead of validation, because the schema of the roles depends on it. */
export function readPeople(root: Field): People {
  const entries = [...(findField(root, 'people')?.keys ?? [])];
  return new Map(entries.map(([name, entry]) => [name, parseValidItems(entry, IDENTITY)]));
}

/** Lists the names in the text of a valid clusters.yaml. */
export function listPeopleNames(text: string): readonly string[] {
  const { reading, root } = readYaml('', text);
  return root === null ? [] : [...readPeople(buildField(reading, root, { where: '', line: 1 })).keys()];
}

/** Schema for one entry of a role. Its output lists the principals that the entry stands for. */
export function roleEntrySchema(people: People): z.ZodType<readonly string[]> {
  return textAs((text) => {
    const principal = parsePrincipal(text);
    if (principal.ok) return ok([principal.value]);
    const identities = people.get(text);
    if (identities !== undefined) return ok(identities);
    const nearest = findClosestName(text, [...people.keys()]);
    if (nearest === undefined) return principal;
    return err({
      text: `${quoteForError(text)} is not a valid user, group or role.`,
      next: `Did you mean ${nearest} from people?`,
    });
  });
}

/** Schema for one entry of `notify`. A name stands for the person's chat identities. */
export function mentionEntrySchema(people: People): z.ZodType<readonly string[]> {
  return textAs((text) => {
    const target = parseMentionTarget(text);
    if (target.ok) return ok([target.value]);
    const identities = people.get(text)?.filter(isChatPrincipal) ?? [];
    return identities.length > 0 ? ok(identities) : target;
  });
}

export function principalListSchema(entry: z.ZodType<readonly string[]>): z.ZodType<readonly string[]> {
  return z.array(entry).transform((entries) => [...new Set(entries.flat())]);
}
