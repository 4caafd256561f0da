/** The parts of a report's page, which Markdown and HTML both render. All text is plain, and the renderer escapes it. */

export type LabeledValue = readonly [label: string, value: string];

export type Block =
  /** A `remark` is in small print. */
  | { readonly kind: 'text' | 'remark'; readonly text: string }
  | { readonly kind: 'list'; readonly items: readonly string[] }
  | { readonly kind: 'facts'; readonly facts: readonly LabeledValue[] }
  | { readonly kind: 'table'; readonly columns: readonly string[]; readonly rows: readonly (readonly string[])[] };

export interface Section {
  readonly id: string;
  readonly title: string;
  readonly blocks: readonly Block[];
}

/** The builders return nothing if they have no content. */
export function section(id: string, title: string, ...blocks: readonly (readonly Block[])[]): readonly Section[] {
  return blocks.flat().length === 0 ? [] : [{ id, title, blocks: blocks.flat() }];
}

/** Each line of the text becomes a paragraph. */
export function paragraphs(text: string | null): readonly Block[] {
  const lines = (text ?? '').split(/\r\n?|\n/).filter((line) => line.trim() !== '');
  return lines.map((line) => ({ kind: 'text', text: line.trim() }));
}

export function remark(text: string | null): readonly Block[] {
  return text === null ? [] : [{ kind: 'remark', text }];
}

export function table(columns: readonly string[], rows: readonly (readonly string[])[]): readonly Block[] {
  return rows.length === 0 ? [] : [{ kind: 'table', columns, rows }];
}
