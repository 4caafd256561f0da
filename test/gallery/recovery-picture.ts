/** The picture of the README: a cluster that is down after a downgrade, and the run that brought it back, as a channel in Slack shows them. */
import { element } from './html.ts';
import { messageOf } from './page.ts';
import type { Picture } from './picture.ts';
import { slackBody } from './slack-html.ts';
import { styleOf } from './styles.ts';

const SHOWN = ['status-skewed-3', 'incident-asked', 'run-succeeded'];
const STYLE = `main{padding:0}article{margin:0;padding:10px;background:#e9eaed}.frames{flex-direction:column}.desktop{width:590px}`;

export function recoveryPage(pictures: readonly Picture[]): string {
  const frames = SHOWN.map((id) => {
    const picture = pictures.find((each) => each.id === id);
    if (picture === undefined) throw new Error(`there is no picture ${id}`);
    return element('div', 'frame desktop', messageOf(picture, slackBody(picture)));
  });
  return `<!doctype html>
<html lang="en"><head><meta charset="utf-8"><title>A recovery</title><style>${styleOf('slack')}${STYLE}</style></head>
<body><main><article id="recovery">${element('div', 'frames', frames.join(''))}</article></main></body></html>
`;
}
