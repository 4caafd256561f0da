/** A JSON Schema as rows of a table: one for each field, in the order of the schema. */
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

/** More values than this are in the table of the unions. */
const FEW = 5;

/** Path, type and meaning of every field below the root. */
export function schemaRows(schema: unknown): readonly (readonly [string, string, string])[] {
  return rowsOf(NODE.parse(schema), '');
}

function rowsOf(node: Node, path: string): readonly (readonly [string, string, string])[] {
  const inner = node.anyOf?.find(({ type }) => type !== 'null') ?? node.items;
  if (inner !== undefined) return rowsOf(inner, node.items === undefined ? path : `${path}[]`);
  return Object.entries(node.properties ?? {}).flatMap(([name, field]) => {
    const here = path === '' ? name : `${path}.${name}`;
    const absent = node.required?.includes(name) === false ? ', or absent' : '';
    return [[here, typeOf(field) + absent, field.description ?? ''] as const, ...rowsOf(field, here)];
  });
}

function typeOf(node: Node): string {
  if (node.const !== undefined) return `\`${node.const}\``;
  if (node.anyOf !== undefined) return node.anyOf.map(typeOf).join(' or ');
  if (node.enum !== undefined) {
    return node.enum.length > FEW ? 'code' : node.enum.map((value) => `\`${value}\``).join(', ');
  }
  return node.type === 'array' ? 'list' : (node.type ?? 'any');
}
