/** The manual's examples: cards that Lockstep posts about simulated clusters, in simulated time, rendered as text. */
import { renderMessage } from '../../../src/adapters/console/render.ts';
import { PLAIN } from '../../../src/adapters/console/style.ts';
import { openTeam } from '../../simulator/fleet-team.ts';

const WIDTH = 100;
const CAPTION = '*A text rendering, from a simulated cluster.*';

/** Buttons are in brackets, and the approver has the name that Slack would show. */
function formatCard({ message }): string {
  const lines = renderMessage({ ...message, actions: [] }, { width: WIDTH, style: PLAIN });
  const buttons = message.actions.map(({ label }) => `[${label}]`).join(' ');
  return [...lines, ...(buttons === '' ? [] : [`  ${buttons}`])].join('\n').trim().replaceAll('slack:U2', '@Ben');
}

function formatExample(card: string): string {
  return ['```text', card, '```', '', CAPTION].join('\n');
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

async function showApproval(team) {
  const { prod } = team.sites;
  prod.refresh(prod.names, prod.builds.lower.revision);
  await team.watch(1);
  const request = 'recover prod --reason "rolled back after the upgrade"';
  const plan = (await team.type('Ada', request)).findLast(({ actions }) => actions[0]?.label.startsWith('Approve'));
  return { approval: formatExample(formatCard(plan)) };
}

async function showAlert(team) {
  team.sites.prod.cutPower(['m2']);
  return { alert: formatExample(formatCard(findCall(await team.watch(3)))) };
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

export async function buildExamples(): Promise<Readonly<Record<string, string>>> {
  const downgraded = { name: 'prod', builds: { pair: 'plain', from: 'higher' }, isMonitored: false };
  return {
    ...(await play([downgraded], showApproval)),
    ...(await play(['prod'], showAlert)),
    ...(await play(['prod'], showPausedRun)),
  };
}
