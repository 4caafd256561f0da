/** Converts a JSON Schema to table rows, one per field, in schema order. */
import { z } from 'zod';

interface Node {
  readonly type?: string | undefined;
  readonly description?: string | undefined;
  readonly const?: string | number | undefined;
  readonly enum?: readonly string[] | undefined;
  readonly anyOf?: readonly Node[] | undefined;
  readonly items?: Node | undefined;
  readonly properties?: Readonly<Record<string, Node>> | undefined;
  readonly required?: readonly string[] | undefined;
}

const NODE: z.ZodType<Node> = z.lazy(() =>
  z.object({
    type: z.string().optional(),
    description: z.string().optional(),
    const: z.union([z.string(), z.number()]).optional(),
    enum: z.array(z.string()).optional(),
    anyOf: z.array(NODE).optional(),
    items: NODE.optional(),
    properties: z.record(z.string(), NODE).optional(),
    required: z.array(z.string()).optional(),
  }),
);

/** Enums with more values than this are listed in the table of union types instead of inline. */
const MAX_INLINE_VALUES = 5;

/** Returns the path, type and description of every field below the root. */
export function schemaRows(schema: unknown): readonly (readonly [string, string, string])[] {
  return buildRows(NODE.parse(schema), '');
}

function buildRows(node: Node, path: string): readonly (readonly [string, string, string])[] {
  const inner = node.anyOf?.find(({ type }) => type !== 'null') ?? node.items;
  if (inner !== undefined) return buildRows(inner, node.items === undefined ? path : `${path}[]`);
  return Object.entries(node.properties ?? {}).flatMap(([name, field]) => {
    const fieldPath = path === '' ? name : `${path}.${name}`;
    const absent = node.required?.includes(name) === false ? ', or absent' : '';
    return [[fieldPath, formatType(field) + absent, field.description ?? ''] as const, ...buildRows(field, fieldPath)];
  });
}

function formatType(node: Node): string {
  if (node.const !== undefined) return `\`${node.const}\``;
  if (node.anyOf !== undefined) return node.anyOf.map(formatType).join(' or ');
  if (node.enum !== undefined) {
    return node.enum.length > MAX_INLINE_VALUES ? 'code' : node.enum.map((value) => `\`${value}\``).join(', ');
  }
  return node.type === 'array' ? 'list' : (node.type ?? 'any');
}
