/**
 * Words with commands in them. A command is a value from where it is advised to where it is shown, so that nothing which a member or a
 * person wrote can come to look like one.
 */
interface Advised {
  /** As it is typed after `/lxd`. */
  readonly line: string;
  /** What stands before it in plain text, such as `next` of the JSON lines. */
  readonly prefix: '/lxd ' | '';
}

type Piece = string | Advised;
export type Phrase = string | readonly Piece[];

/** A command as it is typed in a chat. */
export function lxd(line: string): Phrase {
  return [{ line, prefix: '/lxd ' }];
}

/** A command as the console takes it. On a card it looks like the other. */
export function bare(line: string): Phrase {
  return [{ line, prefix: '' }];
}

/** The tag for a template that has phrases in it. */
export function phrase(texts: TemplateStringsArray, ...values: readonly Phrase[]): Phrase {
  return joined(texts.flatMap((text, index) => [text, values[index] ?? '']));
}

export function joined(phrases: readonly Phrase[], between = ''): Phrase {
  const pieces: Piece[] = [];
  for (const piece of phrases.flatMap((one, index) => [index === 0 ? '' : between, ...piecesOf(one)])) {
    const last = pieces.at(-1);
    if (typeof piece === 'string' && typeof last === 'string') pieces[pieces.length - 1] = last + piece;
    else if (piece !== '') pieces.push(piece);
  }
  return pieces.every((piece) => typeof piece === 'string') ? pieces.join('') : pieces;
}

export function piecesOf(words: Phrase): readonly Piece[] {
  return typeof words === 'string' ? [words] : words;
}

export function phraseText(words: Phrase): string {
  return piecesOf(words)
    .map((piece) => (typeof piece === 'string' ? piece : `${piece.prefix}${piece.line}`))
    .join('');
}

/** So many characters of its plain text. A command that has begun stays whole: half of one is another. */
export function startOf(words: Phrase, length: number): Phrase {
  let left = length;
  return piecesOf(words).flatMap((piece) => {
    const room = left;
    left -= phraseText([piece]).length;
    if (room <= 0) return [];
    return [typeof piece === 'string' ? piece.slice(0, room) : piece];
  });
}
