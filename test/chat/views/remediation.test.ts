/** The remediation list and the check matrix on the status card, the explanation, a refusal and an alert. */
import { downgradedAll, planAndFormat } from '../../support/decisions/planning.ts';
import { expect, test } from 'vitest';
import type { Block, Message } from '../../../src/chat/message.ts';
import { NO_IMPACT } from '../../../src/domain/cluster/impact.ts';
import { refusalData } from '../../../src/chat/views/answers.ts';
import { checkMatrixBlocks } from '../../../src/chat/views/checks.ts';
import { explanationData, explanationMessage, FULL_DEPTH } from '../../../src/chat/views/explanation.ts';
import { commandsAfterStatus } from '../../../src/chat/views/next-commands.ts';
import { statusData, statusMessage } from '../../../src/chat/views/status.ts';
import { diagnose } from '../../../src/advice/triage.ts';
import { assessDiagnosis } from '../../../src/domain/watch/assessment.ts';
import { combineFaults, FULL_DISK } from '../../support/observation/faulty-observation.ts';
import { buildObservation, NOW, threeMemberSpecs } from '../../support/observation/observation.ts';
import { cluster, READY_NO_DATABASE, STOPPED } from '../../support/decisions/fault-table.ts';
import { RELEASES } from '../../support/observation/releases.ts';
import { SNAP_LXD } from '../../../src/domain/observation/packaging.ts';
import { play, times } from '../../domain/watch/support.ts';

const STOPPED_AND_FULL = buildObservation({
  members: threeMemberSpecs({}, { m2: combineFaults({ daemon: 'stopped' }, FULL_DISK) }),
});
const triage = diagnose(STOPPED_AND_FULL, RELEASES);

function toLine(block: Block): string {
  if (block.kind === 'code') return `$ ${block.text}`;
  return block.kind === 'text' ? block.parts.map((part) => ('text' in part ? part.text : '')).join('') : '';
}

function listLines({ blocks }: Message): readonly string[] {
  return blocks.map(toLine);
}

test('the status card has the commands of the first step only, and no recovery button before its time', () => {
  const view = {
    cluster: 'prod',
    description: null,
    diagnosis: triage,
    impact: NO_IMPACT,
    at: NOW,
    tookMs: 1,
    actions: [],
  };
  expect(listLines(statusMessage(view)).filter((line) => /^(?:Now|Then|\$)/.test(line))).toEqual([
    'Now: Free up disk space on m2, but delete nothing in /var/snap/lxd/common/lxd/database.',
    '$ df -h /var/snap/lxd/common',
    'Then start LXD on m2.',
  ]);
  expect(commandsAfterStatus('prod', triage)).toEqual(['explain prod', 'status prod']);
});

test('the explanation says what a later step needs', () => {
  expect(listLines(explanationMessage('prod', triage, FULL_DEPTH))).toContain(
    'Then: Start LXD on m2. It needs writable disk space on m2.',
  );
});

test('the explanation has each step under its own finding, in the order of the steps', () => {
  const { blocks } = explanationMessage('prod', triage, FULL_DEPTH);
  const outline = blocks.map((block) => (block.kind === 'heading' ? `# ${block.text}` : toLine(block)));
  expect(outline.filter((line) => /^(?:# (?!Checks)|Now: |Then: |\d\. |Do this in order)/.test(line))).toEqual([
    expect.stringMatching(/^# .*prod: .*disk/i),
    expect.stringMatching(/^Now: Free up disk space on m2/),
    expect.stringMatching(/^# .*LXD is stopped on m2/),
    expect.stringMatching(/^Then: Start LXD on m2/),
  ]);
});

test('a step that only prepares an unlisted one stands under the finding of that one', () => {
  const [disk, start] = triage.remediation;
  const remediation = [...Array(5).fill(disk), { ...disk, text: 'Prepare the start', findings: [] }, start];
  const { blocks } = explanationMessage('prod', { ...triage, remediation }, FULL_DEPTH);
  const index = blocks.findIndex((block) => toLine(block).includes('Prepare the start'));
  expect(blocks.slice(0, index).findLast(({ kind }) => kind === 'heading').text).toContain('LXD is stopped on m2');
});

test('status, explain and a refusal have the same list in JSON', () => {
  const { remediation } = statusData('prod', triage);
  const { raw } = planAndFormat(STOPPED_AND_FULL);
  const list = raw.kind === 'refusal' ? raw.remediation : [];
  expect(remediation.map(({ action, ready }) => [action, ready])).toEqual([
    ['free-disk-space', true],
    ['start-daemon', false],
  ]);
  expect(explanationData('prod', triage).remediation).toEqual(remediation);
  expect(refusalData({ cluster: null, reasons: [], next: '', remediation: list }, SNAP_LXD).remediation).toEqual(
    remediation,
  );
});

test('a notification has the steps in order', () => {
  const [notification] = play(times(2, assessDiagnosis(triage, NOW))).sent;
  expect(notification.steps.map(({ action }) => action)).toEqual(['free-disk-space', 'start-daemon']);
});

test('the matrix folds equal members into one column', () => {
  const [matrix] = checkMatrixBlocks(triage.checks, SNAP_LXD);
  expect(matrix).toMatchObject({ kind: 'table', columns: ['check', 'm1 m3', 'm2'] });
  expect(matrix?.kind === 'table' && matrix.rows).toContainEqual(['daemon', 'passed', 'FAILED']);
});

test('the matrix of a healthy cluster is one line', () => {
  const { checks } = diagnose(buildObservation({ members: threeMemberSpecs({}) }), RELEASES);
  expect(checkMatrixBlocks(checks, SNAP_LXD).map(toLine)).toEqual([
    expect.stringMatching(/^All 13 checks passed on m1, m2 and m3/),
  ]);
});

test('with many different members, each group gets a row', () => {
  const results = triage.checks[0]?.results ?? [];
  const checks = results.map((_, failing) => ({
    member: `m${failing}`,
    results: results.map((one, index) => (index === failing ? { ...one, state: 'failed', findings: [] } : one)),
  }));
  expect(checkMatrixBlocks(checks, SNAP_LXD)).toMatchObject([
    { kind: 'table', rows: { length: 12 } },
    { kind: 'note' },
  ]);
});

test('a daemon without a quorum is not shown as online', () => {
  const observation = buildObservation(cluster(['voter', 'spare'], STOPPED, READY_NO_DATABASE));
  const diagnosis = diagnose(observation, RELEASES);
  const { blocks } = statusMessage({
    cluster: 'prod',
    description: null,
    diagnosis,
    impact: NO_IMPACT,
    at: NOW,
    tookMs: 1,
    actions: [],
  });
  expect(blocks.find(({ kind }) => kind === 'table').rows[1].join(' ')).toMatch(/^m2 ✗ no quorum/);
});

test('explain gives the founding case by hand, and the releases that correct the count themselves', () => {
  const lines = listLines(explanationMessage('prod', diagnose(downgradedAll(), RELEASES), FULL_DEPTH));
  expect(lines.filter((line) => line.startsWith('$ ')).slice(0, 3)).toEqual([
    expect.stringMatching(/cp -aT database /),
    expect.stringMatching(/SET api_extensions=387 .*patch\.global\.sql/),
    expect.stringMatching(/waitready.*\n.*rm /),
  ]);
  expect(lines.join(' ')).toMatch(/5\.21\.4 and 6\.4/);
});
