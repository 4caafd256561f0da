/**
 * The page for the README image: a Slack channel that shows a cluster that is down after a downgrade, and the run that
 * recovered it.
 */
import { element } from './html.ts';
import { renderChatMessage } from './page.ts';
import { hasData, pickSample } from './card-sample.ts';
import { buildOutcomeSamples, openScenario } from './procedure-samples.ts';
import { slackBody } from './slack-html.ts';
import { getStyles } from './styles.ts';

const STYLE = `main{padding:0}article{margin:0;padding:10px;background:#e9eaed}.frames{flex-direction:column}.desktop{width:590px}`;

export async function renderReadmePage(): Promise<string> {
  // The simulation starts about 40 minutes before the time that the gallery shows.
  const stage = openScenario('slack', 'downgraded-all', 39 * 60);
  const meta = { id: 'readme', group: '', title: '', views: [] };
  const status = pickSample(meta, await stage.say('ada', 'status prod'), hasData('status'));
  await stage.say('ada', 'recover prod');
  const [, result] = buildOutcomeSamples(await stage.newestRun());
  const frames = [status, { ...status, rendered: await stage.incidentCard() }, result].map((sample) =>
    element('div', 'frame desktop', renderChatMessage(sample, slackBody(sample))),
  );
  return `<!doctype html>
<html lang="en"><head><meta charset="utf-8"><title>A recovery</title><style>${getStyles('slack')}${STYLE}</style></head>
<body><main><article id="recovery">${element('div', 'frames', frames.join(''))}</article></main></body></html>
`;
}
