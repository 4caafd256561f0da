/**
 * Parses what the member program reports about itself, one `NAME VALUE` line per fact. The program may be older or
 * newer than this Lockstep, so unknown lines and unknown step groups are not errors.
 */
import type { ProgramFacts } from '../../domain/observation/observation.ts';
import { getCodeHash } from '../program.ts';
import { findLineValue, parseCount, splitLines } from './bytes.ts';
import { getPartText, type ProbeParts } from './part.ts';

const CODE_HASH = /^[0-9a-f]{64}$/;
const GROUP_NAME = /^[a-z][a-z-]{0,39}$/;

/** Returns null if the part is missing or lacks a valid user ID or code hash. */
export function parseProgram(parts: ProbeParts): ProgramFacts | null {
  const text = getPartText(parts, 'program');
  if (!text.ok) return null;
  const lines = splitLines(text.value);
  const uid = parseCount(findLineValue(lines, 'uid') ?? undefined);
  const code = findLineValue(lines, 'code') ?? '';
  if (uid === null || !CODE_HASH.test(code)) return null;
  const groups = findLineValue(lines, 'groups');
  return {
    uid,
    code,
    isCurrent: code === getCodeHash(),
    groups: groups === null ? null : [...new Set(groups.split(',').filter((name) => GROUP_NAME.test(name)))],
    isForced: findLineValue(lines, 'forced') === 'yes',
  };
}
