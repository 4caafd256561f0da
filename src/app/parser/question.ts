/** A question decides nothing: `approve?` is not `approve`. Question marks in a reason or summary are part of that text. Pure. */
import type { Problem } from '../../domain/common/problem.ts';
import { bare } from '../../domain/common/rich-text.ts';
import { questionWords } from '../../messages/answers/lines.ts';
import type { ParsedLine } from './place-arguments.ts';

const MARK = /[?\u00bf\u061f\u203d\u2047-\u2049\u2753\u2754\ufe56\uff1f]|:(?:grey_)?question:/gu;

/** `line`: what was parsed. Null unless it is a deciding command typed as a question. */
export function findQuestion(line: string, { command, values }: ParsedLine): Problem | null {
  if (command.decides?.(values) !== true) return null;
  const sentences = Object.entries(command.params).flatMap(([name, { place, type }]) => {
    const value = values[name];
    // A single word may be the id or the cluster that is asked about: `reject prod?`.
    const isSentence = typeof value === 'string' && (place === 'option' || countWords(value) > 1);
    return type.kind === 'text' && place !== 'argument' && isSentence ? [value] : [];
  });
  if (countMarks(line) <= countMarks(sentences.join(' '))) return null;
  // The suggested command keeps a reason as it was typed.
  const kept = sentences.map((sentence) => ({ from: line.lastIndexOf(sentence), length: sentence.length }));
  const isKept = (at: number): boolean =>
    kept.some(({ from, length }) => from !== -1 && at >= from && at < from + length);
  const plain = line
    .replace(MARK, (mark, at: number) => (isKept(at) ? mark : ' '))
    .replace(/\s+/g, ' ')
    .trim();
  return { code: 'bad-argument', text: questionWords(command.name), next: bare(plain) };
}

function countMarks(text: string): number {
  return text.match(MARK)?.length ?? 0;
}

function countWords(text: string): number {
  return text
    .replace(MARK, ' ')
    .split(/\s+/)
    .filter((word) => /[\p{L}\p{N}]/u.test(word)).length;
}
