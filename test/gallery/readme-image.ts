/**
 * The page for the README image: a Slack channel that shows a cluster that is down after a downgrade, and the run that
 * recovered it.
 */
import { element } from './html.ts';
import { renderChatMessage } from './page.ts';
import type { CardSample } from './card-sample.ts';
import { slackBody } from './slack-html.ts';
import { getStyles } from './styles.ts';

const SHOWN = ['status-skewed-3', 'incident-asked', 'run-succeeded'];
const STYLE = `main{padding:0}article{margin:0;padding:10px;background:#e9eaed}.frames{flex-direction:column}.desktop{width:590px}`;

export function renderReadmePage(samples: readonly CardSample[]): string {
  const frames = SHOWN.map((id) => {
    const sample = samples.find((each) => each.id === id);
    if (sample === undefined) throw new Error(`unknown sample ${id}`);
    return element('div', 'frame desktop', renderChatMessage(sample, slackBody(sample)));
  });
  return `<!doctype html>
<html lang="en"><head><meta charset="utf-8"><title>A recovery</title><style>${getStyles('slack')}${STYLE}</style></head>
<body><main><article id="recovery">${element('div', 'frames', frames.join(''))}</article></main></body></html>
`;
}
