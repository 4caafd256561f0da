/**
 * Generates the parts of the documentation that are derived from code: chat commands, CLI usage, JSON output, the
 * export schema and the values of union types.
 */
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { COMMANDS } from '../../commands/index.ts';
import { buildCommandDocs } from '../../src/app/parser/help.ts';
import { usageText } from '../../src/cli/usage.ts';
import { CHECK_IDS } from '../../src/domain/enums/check-ids.ts';
import { NEEDS, REMEDIATION_ACTIONS } from '../../src/domain/enums/remediation-actions.ts';
import { REFUSAL_CODES } from '../../src/domain/enums/refusal-codes.ts';
import { OPERATIONS } from '../../src/domain/enums/operation-names.ts';
import { STRATEGIES } from '../../src/domain/enums/strategy-names.ts';
import { PROBLEM_CODES } from '../../src/domain/common/problem.ts';
import { FINDING_KINDS } from '../../src/domain/finding/finding-kinds.ts';
import { INCIDENT_ORIGINS, INCIDENT_SEVERITIES, INCIDENT_STATES } from '../../src/domain/incident/incident.ts';
import { RUN_STATES, STEP_STATES } from '../../src/domain/run/run.ts';
import { MEMBER_STATES, TIMELINE_KINDS } from '../../src/domain/timeline/timeline.ts';
import { releaseTable } from '../../src/lxd/data/index.ts';
import { MEMBER_COMMANDS } from '../../src/lxd/member-commands.ts';
import { findMissingCommandEffect } from '../../src/messages/answers/doctor.ts';
import { buildInstalledProgram } from '../../src/lxd/program.ts';
import { HELP_GROUPS } from '../../src/messages/cards/answers.ts';
import { REPORT_SCHEMA } from '../../src/report/schema.ts';
import { SCENARIOS } from '../../src/simulator/scenarios.ts';
import { schemaRows } from './schema-rows.ts';
import { SNAP_LXD } from '../../src/domain/observation/packaging.ts';

const JSON_OUTPUT_PATH = fileURLToPath(new URL('../../src/domain/json-output.ts', import.meta.url));

function formatCodeList(values: readonly string[]): string {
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

const AUDIENCE_NOTES: Readonly<Record<string, string>> = {
  anyone: 'Available to everyone.',
  viewer: 'Requires the viewer role.',
  operator: 'Requires the operator role.',
  'operator-or-approver': 'Requires the operator or approver role.',
  approver: 'Requires the approver role.',
};

const COMMAND_DOCS = buildCommandDocs(COMMANDS);

/** The options that at least three commands describe in the same words. */
const SHARED_OPTIONS = COMMAND_DOCS.flatMap(({ params }) => params).filter((param, index, all) => {
  const copies = all.filter(({ shown, help }) => shown === param.shown && help === param.help);
  return param.shown.startsWith('[--') && copies.length >= 3 && all.indexOf(copies[0]) === index;
});

function formatParamTable(params): string {
  return table(
    ['Argument', 'Description'],
    params.map(({ shown, help }) => [`\`${shown}\``, help]),
  );
}

/** Lists the commands of the member program by the group that the program itself declares. */
function groupRows() {
  const program = buildInstalledProgram({ version: '0.0.0' });
  const declared = [...program.matchAll(/^define_(\w+)\(\) \{\n +describe (\S+)/gm)];
  return [...new Set(['none', 'any', ...declared.map(([, , group]) => group)])].map((name) => [
    { none: 'None needed', any: 'Any one group' }[name] ?? `\`${name}\``,
    formatCodeList(declared.filter(([, , group]) => group === name).map(([, command]) => command.replaceAll('_', '-'))),
  ]);
}

/** Formats the reference for each command, matching its `help COMMAND` output. */
function formatCommandReference(): string {
  const parts = COMMAND_DOCS.map(({ name, usage, summary, who, params, examples }) => {
    const own = params.filter(
      ({ shown, help }) => !SHARED_OPTIONS.some((one) => one.shown === shown && one.help === help),
    );
    return [
      `### ${name}`,
      `${summary} ${AUDIENCE_NOTES[who] ?? ''}`,
      fenced('text', `/lxd ${usage}`),
      ...(own.length === 0 ? [] : [formatParamTable(own)]),
      `${examples.length === 1 ? 'Example' : 'Examples'}: ${examples.map((example) => `\`/lxd ${example}\``).join(', ')}`,
    ].join('\n\n');
  });
  return parts.join('\n\n');
}

/** Returns the type declarations of `src/domain/json-output.ts` without the `export` and `readonly` keywords. */
function dataInterfaces(): string {
  const source = readFileSync(JSON_OUTPUT_PATH, 'utf8');
  const from = source.indexOf('export type DaemonStateData');
  return source
    .slice(from)
    .replaceAll(/^export /gm, '')
    .replaceAll('readonly ', '');
}

/**
 * Builds one table row per release series. Releases with the same API extension count and schema version are grouped.
 */
function releaseRows(): readonly (readonly string[])[] {
  const { releases } = releaseTable;
  return [...new Set(releases.map(({ series }) => series))].map((series) => {
    const entries = releases.filter((release) => release.series === series);
    const numbers = entries.map(({ version, extensions, schema, hasFix }) => ({
      version: hasFix ? `**${version}**` : version,
      counts: `${extensions}/${schema}`,
    }));
    const groups = [...new Set(numbers.map(({ counts }) => counts))].map((counts) => {
      const versions = numbers.filter((one) => one.counts === counts).map(({ version }) => version);
      return `${versions.join(', ')}: ${counts}`;
    });
    return [series, entries.some(({ lts }) => lts) ? 'LTS' : '', groups.join(' · ')];
  });
}

/** Builds table rows for the commands that scripts run on a member, grouped by package. */
function memberRows() {
  const packages = [...new Set(MEMBER_COMMANDS.map((one) => one.package))];
  return packages.map((name) => {
    const entries = MEMBER_COMMANDS.filter((one) => one.package === name);
    return [
      `\`${name}\``,
      formatCodeList(entries.map((one) => one.name)),
      findMissingCommandEffect(entries[0]?.name ?? '', SNAP_LXD) ?? 'Lockstep cannot work on the member',
    ];
  });
}

export const GENERATED_PARTS: Readonly<Record<string, string>> = {
  commands: table(
    ['Group', 'Commands'],
    Object.entries(HELP_GROUPS).map(([id, title]) => [
      title,
      COMMAND_DOCS.filter(({ group }) => group === id)
        .map(({ name }) => `[\`${name}\`](#${name})`)
        .join(' '),
    ]),
  ),
  shared: formatParamTable(SHARED_OPTIONS),
  groups: table(['Group', 'Commands'], groupRows()),
  details: formatCommandReference(),
  cli: fenced('text', usageText()),
  scenarios: table(
    ['Scenario', 'Description'],
    SCENARIOS.map(({ name, summary }) => [`\`${name}\``, summary]),
  ),
  members: table(['Package', 'Commands', 'If missing'], memberRows()),
  releases: table(['Series', 'Track', 'Releases'], releaseRows()),
  data: fenced('ts', dataInterfaces()),
  export: table(
    ['Field', 'Type', 'Description'],
    schemaRows(REPORT_SCHEMA).map(([path, type, meaning]) => [`\`${path}\``, type, meaning]),
  ),
  unions: table(
    ['Type', 'Description', 'Values'],
    [
      ['`Strategy`', 'Strategy of a recovery or an upgrade', formatCodeList(STRATEGIES)],
      ['`RunType`', 'What a run does: a `Strategy`, or one of these operations', formatCodeList(OPERATIONS)],
      ['`RunState`', 'State of a run', formatCodeList(RUN_STATES)],
      ['`StepState`', 'State of a step', formatCodeList(STEP_STATES)],
      ['`FindingKind`', 'Type of a finding', formatCodeList(FINDING_KINDS)],
      ['`CheckId`', 'A check, in dependency order', formatCodeList(CHECK_IDS)],
      ['`RemediationAction`', 'Action of a remediation step', formatCodeList(REMEDIATION_ACTIONS)],
      ['`Need`', 'What a remediation step needs', formatCodeList(NEEDS)],
      ['`RefusalCode`', 'Reason for a refusal', formatCodeList(REFUSAL_CODES)],
      ['`ProblemCode`', 'Error code', formatCodeList(PROBLEM_CODES)],
      ['`IncidentState`', 'State of an incident', formatCodeList(INCIDENT_STATES)],
      ['`IncidentSeverity`', 'Severity of an incident', formatCodeList(INCIDENT_SEVERITIES)],
      ['`IncidentOrigin`', 'What opened an incident', formatCodeList(INCIDENT_ORIGINS)],
      ['`MemberState`', 'State of a member', formatCodeList(MEMBER_STATES)],
      ['`TimelineKind`', 'Type of a timeline entry', formatCodeList(TIMELINE_KINDS)],
    ],
  ),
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
