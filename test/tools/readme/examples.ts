/** The manual's examples: cards that Lockstep posts about simulated clusters, in simulated time, rendered as text. */
import { renderMessage } from '../../../src/adapters/console/render.ts';
import { PLAIN } from '../../../src/adapters/console/style.ts';
import { openTeam } from '../../simulator/fleet-team.ts';
import { injectFault, repairHost } from '../explorer/hosts.ts';
import { readSummary } from '../partitions/summary-rules.ts';

const WIDTH = 100;
const CAPTION = '*A text rendering, from a simulated cluster.*';

/** Buttons are in brackets, and the approver has the name that Slack would show. */
function formatCard({ message }): string {
  const lines = renderMessage({ ...message, actions: [] }, { width: WIDTH, style: PLAIN });
  const buttons = message.actions.map(({ label }) => `[${label}]`).join(' ');
  return [...lines, ...(buttons === '' ? [] : [`  ${buttons}`])].join('\n').trim().replaceAll('slack:U2', '@Ben');
}

function formatExample(...parts: readonly string[]): string {
  return ['```text', parts.join('\n\n'), '```', '', CAPTION].join('\n');
}

async function play<T>(specs, story: (team) => Promise<T>): Promise<T> {
  const team = await openTeam(...specs);
  try {
    return await story(team);
  } finally {
    await team.close();
  }
}

const findCall = (messages) => messages.find(({ mentions }) => mentions.length > 0);

async function showVersionSkew(team) {
  const { prod } = team.sites;
  prod.refresh(prod.names, prod.builds.lower.revision);
  await team.watch(1);
  const [status] = await team.type('Ada', 'status prod');
  const request = 'recover prod --reason "rolled back after the upgrade"';
  const plan = (await team.type('Ada', request)).findLast(({ actions }) => actions[0]?.label.startsWith('Approve'));
  return { status: formatExample(formatCard(status)), approval: formatExample(formatCard(plan)) };
}

/** m2 loses power, and LXD on m3 crashes while it is away. */
async function showTwoFaults(team) {
  const { prod } = team.sites;
  prod.cutPower(['m2']);
  const card = findCall(await team.watch(3));
  const alert = formatCard(card);
  const reminder = formatCard(findCall(await team.watch(14)));
  await team.press('Ada', card, 'Acknowledge');
  injectFault(prod, prod.member('m3'), 'crash');
  await team.watch(3);
  const escalated = formatCard(card);
  await team.type('Ada', 'restart prod m3');
  await team.type('Ben', 'approve');
  await team.watch(20);
  repairHost(prod, prod.member('m2'));
  await team.watch(5);
  const fields = [
    '--title "A failed power supply took m2 down"',
    '--summary "Two instances were down until we replaced the power supply of m2. Meanwhile LXD crashed on m3, so the cluster could not be managed for a few minutes."',
    '--cause "m2 has only one power supply. The crash on m3 is not explained yet."',
    '--follow-up "Fit second power supplies (@Ben)" --follow-up "Find out why LXD crashed on m3 (@Ada)"',
  ];
  await team.type('Ada', `incident report ${fields.join(' ')}`);
  const [incident] = await team.listIncidents();
  // The manual's own headings stay the only ones on its page.
  const summary = readSummary(await team.readReport(incident))
    .split('\n\n## Events')[0]
    .replaceAll(/^#+ (.*)/gm, '**$1**');
  const quoted = summary.split('\n').map((line) => `> ${line}`.trim());
  return {
    alert: formatExample(alert, reminder),
    escalation: formatExample(escalated),
    report: [...quoted, '', '*The start of a report, from a simulated cluster.*'].join('\n'),
  };
}

async function showPausedRun(team) {
  const { prod } = team.sites;
  const [card] = await team.type('Ada', 'reboot prod m2');
  await team.type('Ben', 'approve --confirm-stop 2 &');
  while (prod.member('m2').daemon !== null) await team.wait(1);
  prod.cutPower(['m2']);
  await team.watch(22);
  return { paused: formatExample(formatCard(card)) };
}

async function showPartition(team) {
  const { prod } = team.sites;
  prod.member('m2').faults.cuts = { m3: 'drop' };
  prod.member('m3').faults.cuts = { m2: 'drop' };
  await team.watch(6);
  const [explanation] = await team.type('Ada', 'explain prod');
  const [withoutChecks] = formatCard(explanation).split(/\s+─+\s+Checks\n/);
  return { partition: formatExample(`${withoutChecks}\n  …`) };
}

async function showOverview(team) {
  const { edge, staging } = team.sites;
  injectFault(edge, edge.member('m3'), 'crash');
  staging.poolFreeGib.m1 = 80;
  await team.watch(3);
  const [overview] = await team.type('Ada', 'status');
  return { overview: formatExample(formatCard(overview)) };
}

export async function buildExamples(): Promise<Readonly<Record<string, string>>> {
  const downgraded = { name: 'prod', builds: { pair: 'plain', from: 'higher' }, isMonitored: false };
  return {
    ...(await play([downgraded], showVersionSkew)),
    ...(await play(['prod'], showTwoFaults)),
    ...(await play(['prod'], showPausedRun)),
    ...(await play(['prod'], showPartition)),
    ...(await play(['prod', 'staging', 'edge'], showOverview)),
  };
}
