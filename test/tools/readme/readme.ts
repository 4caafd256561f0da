/** Generates the files, and the parts of the documentation, that are derived from code. */
import { z } from 'zod';
import { COMMANDS } from '../../../commands/index.ts';
import { buildCommandDocs } from '../../../src/app/parser/help.ts';
import type { CommandDoc } from '../../../src/chat/views/help.ts';
import { SNAP_LXD } from '../../../src/domain/observation/packaging.ts';
import { OUTPUT_SCHEMA } from '../../../src/json/documents.ts';
import { releaseTable } from '../../../src/lxd/data/index.ts';
import { MEMBER_COMMANDS } from '../../../src/lxd/member-commands.ts';
import { findMissingCommandEffect } from '../../../src/messages/answers/doctor.ts';
import { HELP_GROUPS } from '../../../src/messages/cards/answers.ts';
import { REPORT_SCHEMA } from '../../../src/report/schema.ts';
import { buildExamples } from './examples.ts';
import { formatManPage } from './man-page.ts';

function table(head: readonly string[], rows: readonly (readonly string[])[]): string {
  const line = (cells: readonly string[]): string =>
    `| ${cells.map((cell) => cell.replaceAll('|', '\\|')).join(' | ')} |`;
  return [line(head), `|${head.map(() => '---|').join('')}`, ...rows.map(line)].join('\n');
}

/** The commands that request a run share these. */
const SHARED_OPTIONS = ['[--at <when|window>]', '[--reason "text"]', '[--dry-run]'];

function formatParams(params: CommandDoc['params']): string {
  return params.map(({ shown, help }) => `- \`${/--[a-z-]+/.exec(shown)?.[0] ?? shown}\`: ${help}`).join('\n');
}

function formatCommandSection({ name, usage, summary, params, who }: CommandDoc, shared: CommandDoc['params']): string {
  const own = params.filter(({ help }) => !shared.some((option) => option.help === help));
  return [
    `### ${name}`,
    `${summary} Role: ${who.replaceAll('-', ' ')}.`,
    ['```text', usage, '```'].join('\n'),
    ...(own.length === 0 ? [] : [formatParams(own)]),
  ].join('\n\n');
}

function formatCommandReference(): string {
  const docs = buildCommandDocs(COMMANDS);
  const sorted = Object.keys(HELP_GROUPS).flatMap((id) => docs.filter(({ group }) => group === id));
  const shared = docs
    .find(({ name }) => name === 'restart')
    .params.filter(({ shown }) => SHARED_OPTIONS.includes(shown));
  const sections = sorted.map((doc) => formatCommandSection(doc, shared));
  return ['The commands that request a run share these options:', formatParams(shared), ...sections].join('\n\n');
}

/**
 * Builds one table row per release series. Releases with the same API extension count and schema version are grouped.
 */
function releaseRows(): readonly (readonly string[])[] {
  const { releases } = releaseTable;
  return ['5.0', '5.21', '6'].map((series) => {
    const entries = releases.filter((release) => release.series === series);
    const numbers = entries.map(({ version, extensions, schema, hasFix }) => ({
      version: hasFix ? `**${version}**` : version,
      counts: `${extensions}/${schema}`,
    }));
    const groups = [...new Set(numbers.map(({ counts }) => counts))].map((counts) => {
      const versions = numbers.filter((one) => one.counts === counts).map(({ version }) => version);
      return `${versions.join(', ')}: ${counts}`;
    });
    return [series, groups.join(' · ')];
  });
}

export const GENERATED_PARTS: Readonly<Record<string, string>> = {
  ...(await buildExamples()),
  commands: formatCommandReference(),
  members: table(
    ['Command', 'If missing'],
    MEMBER_COMMANDS.filter(({ isNeeded }) => !isNeeded).map(({ name }) => [
      `\`${name}\``,
      findMissingCommandEffect(name, SNAP_LXD).replace(/^./, (letter) => letter.toUpperCase()),
    ]),
  ),
  releases: table(['Series', 'Releases'], releaseRows()),
};

/** The tests reject unknown fields. The published schema allows them, because later versions may add some. */
function allowUnknownFields(key: string, value: unknown): unknown {
  return key === 'additionalProperties' ? undefined : value;
}

export const GENERATED_FILES: Readonly<Record<string, string>> = {
  'docs/lockstep.1': formatManPage(),
  'deploy/schema/output.json': `${JSON.stringify(z.toJSONSchema(OUTPUT_SCHEMA), allowUnknownFields, 2)}\n`,
  'deploy/schema/timeline-export.json': `${JSON.stringify(REPORT_SCHEMA, allowUnknownFields, 2)}\n`,
};

const PART_PATTERN = /(<!-- part: ([a-z]+) -->\n)(?:[\s\S]*?\n)??(<!-- end -->)/g;

export function withGeneratedParts(page: string): string {
  return page.replaceAll(
    PART_PATTERN,
    (_, open: string, name: string, close: string) => `${open}${GENERATED_PARTS[name] ?? ''}\n${close}`,
  );
}

export function partNames(page: string): readonly string[] {
  return [...page.matchAll(PART_PATTERN)].map((match) => match[2] ?? '');
}
