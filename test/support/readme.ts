/** The parts of the manual that come from the code: commands, the command line, JSON lines, exports and the closed unions. */
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { COMMANDS } from '../../commands/index.ts';
import { buildCommandDocs } from '../../src/app/parser/docs.ts';
import { usageText } from '../../src/cli/usage.ts';
import { FINDING_KINDS } from '../../src/domain/finding/finding-kinds.ts';
import { INCIDENT_ORIGINS, INCIDENT_SEVERITIES, INCIDENT_STATES } from '../../src/domain/incident/incident.ts';
import { REFUSAL_CODES } from '../../src/domain/plan/refusal.ts';
import { STRATEGIES } from '../../src/domain/strategies/index.ts';
import { PROBLEM_CODES } from '../../src/domain/common/problem.ts';
import { RUN_STATES, STEP_STATES } from '../../src/domain/run/run.ts';
import { MEMBER_STATES, TIMELINE_KINDS } from '../../src/domain/timeline/timeline.ts';
import { releaseTable } from '../../src/lxd/data/index.ts';
import { MEMBER_COMMANDS } from '../../src/lxd/member-commands.ts';
import { SCENARIOS } from '../../src/simulator/scenarios.ts';
import { REPORT_SCHEMA } from '../../src/report/schema.ts';
import { findMissingCommandEffect } from '../../src/messages/answers/doctor.ts';
import { schemaRows } from './schema-rows.ts';

const DATA = fileURLToPath(new URL('../../src/domain/json-output.ts', import.meta.url));

function codes(values: readonly string[]): string {
  return values.map((value) => `\`${value}\``).join(' ');
}

function table(head: readonly string[], rows: readonly (readonly string[])[]): string {
  const line = (cells: readonly string[]): string =>
    `| ${cells.map((cell) => cell.replaceAll('|', '\\|')).join(' | ')} |`;
  return [line(head), `|${head.map(() => '---|').join('')}`, ...rows.map(line)].join('\n');
}

function fenced(language: string, text: string): string {
  return `\`\`\`${language}\n${text.trim()}\n\`\`\``;
}

const FOR: Readonly<Record<string, string>> = {
  anyone: 'For everybody.',
  viewer: 'For viewers.',
  operator: 'For operators.',
  approver: 'For approvers.',
};

/** Each command as its own `help COMMAND` shows it. */
function commandsInFull(): string {
  const parts = buildCommandDocs(COMMANDS).map(({ name, usage, summary, who, params, examples }) => {
    const rows = params.map(({ shown, help }) => [`\`${shown}\``, help]);
    return [
      `### ${name}`,
      `${summary} ${FOR[who] ?? ''}`,
      fenced('text', `/lxd ${usage}`),
      ...(rows.length === 0 ? [] : [table(['part', 'what it means'], rows)]),
      `For example: ${examples.map((example) => `\`/lxd ${example}\``).join(', ')}`,
    ].join('\n\n');
  });
  return parts.join('\n\n');
}

/** The interfaces of `src/domain/json-output.ts` as they stand there, without the words that only a compiler needs. */
function dataInterfaces(): string {
  const source = readFileSync(DATA, 'utf8');
  const from = source.indexOf('export type DaemonStateData');
  return source
    .slice(from)
    .replaceAll(/^export /gm, '')
    .replaceAll('readonly ', '');
}

/** One row for each series, its releases in their order; releases with the same numbers stand together. */
function releaseRows(): readonly (readonly string[])[] {
  const { releases } = releaseTable;
  return [...new Set(releases.map(({ series }) => series))].map((series) => {
    const own = releases.filter((release) => release.series === series);
    const numbers = own.map(({ version, extensions, schema, hasFix }) => ({
      version: hasFix ? `**${version}**` : version,
      counts: `${extensions}/${schema}`,
    }));
    const groups = [...new Set(numbers.map(({ counts }) => counts))].map((counts) => {
      const versions = numbers.filter((one) => one.counts === counts).map(({ version }) => version);
      return `${versions.join(', ')}: ${counts}`;
    });
    return [series, own.some(({ lts }) => lts) ? 'LTS' : '', groups.join(' · ')];
  });
}

/** What the texts for a member call, by package. */
function memberRows() {
  const packages = [...new Set(MEMBER_COMMANDS.map((one) => one.package))];
  return packages.map((name) => {
    const own = MEMBER_COMMANDS.filter((one) => one.package === name);
    return [
      `\`${name}\``,
      codes(own.map((one) => one.name)),
      findMissingCommandEffect(own[0]?.name ?? '') ?? 'nothing works',
    ];
  });
}

export const GENERATED_PARTS: Readonly<Record<string, string>> = {
  commands: table(
    ['command', 'who', 'what it does'],
    buildCommandDocs(COMMANDS).map(({ name, who, summary }) => [`[\`${name}\`](#${name})`, who, summary]),
  ),
  details: commandsInFull(),
  cli: fenced('text', usageText()),
  scenarios: table(
    ['scenario', 'what it shows'],
    SCENARIOS.map(({ name, summary }) => [`\`${name}\``, summary]),
  ),
  members: table(['package', 'commands', 'without it'], memberRows()),
  releases: table(['series', 'track', 'API extensions/schema; bold: waits instead of failing'], releaseRows()),
  data: fenced('ts', dataInterfaces()),
  export: table(
    ['field', 'type', 'what it means'],
    schemaRows(REPORT_SCHEMA).map(([path, type, meaning]) => [`\`${path}\``, type, meaning]),
  ),
  unions: table(
    ['type', 'what', 'values'],
    [
      ['`Strategy`', 'strategy', codes(STRATEGIES)],
      ['`RunState`', 'state of a run', codes(RUN_STATES)],
      ['`StepState`', 'state of a step', codes(STEP_STATES)],
      ['`FindingKind`', 'kind of a finding', codes(FINDING_KINDS)],
      ['`RefusalCode`', 'code of a refusal', codes(REFUSAL_CODES)],
      ['`ProblemCode`', 'code of a problem', codes(PROBLEM_CODES)],
      ['`IncidentState`', 'state of an incident', codes(INCIDENT_STATES)],
      ['`IncidentSeverity`', 'severity of an incident', codes(INCIDENT_SEVERITIES)],
      ['`IncidentOrigin`', 'who opened an incident', codes(INCIDENT_ORIGINS)],
      ['`MemberState`', 'what a member does', codes(MEMBER_STATES)],
      ['`TimelineKind`', 'kind of an entry', codes(TIMELINE_KINDS)],
    ],
  ),
};

const PART = /(<!-- part: ([a-z]+) -->\n)(?:[\s\S]*?\n)??(<!-- end -->)/g;

export function withGeneratedParts(page: string): string {
  return page.replaceAll(
    PART,
    (_, open: string, name: string, close: string) => `${open}${GENERATED_PARTS[name] ?? ''}\n${close}`,
  );
}

export function partNames(page: string): readonly string[] {
  return [...page.matchAll(PART)].map((match) => match[2] ?? '');
}
