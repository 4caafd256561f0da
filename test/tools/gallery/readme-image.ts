/** The page for the README image: the approval card of a recovery in Slack, beside the incident's finished thread. */
import { renderPage, renderPane, renderShownMessage } from './conversation-page.ts';
import { findIncidentThread } from './conversation-screens.ts';
import { APPROVE_BUTTON } from './conversation-team.ts';
import { DOWNGRADE, playConversation } from './conversations.ts';
import { element } from './html.ts';

const STYLE = `main{padding:0}article{margin:0;padding:10px;background:#e9eaed}.desktop,.thread.desktop{width:500px}.thread pre{display:none}`;

export async function renderReadmePage(): Promise<string> {
  const { requests, end } = await playConversation(DOWNGRADE);
  const approval = requests[0].screens.slack.find(({ buttons }) => buttons.some((one) => APPROVE_BUTTON.test(one)));
  // The run's card and the logs would make the image too tall to read. The first reply says what was detected.
  const lines = findIncidentThread(end.slack).replies.filter(
    ({ buttons, files, html }, index) =>
      index === 0 || files.length > 0 || (buttons.length === 0 && !html.includes('<pre')),
  );
  const panes = [
    renderPane('desktop', '# ops, before the approval', [renderShownMessage(approval)]),
    renderPane(
      'thread desktop',
      'The thread, afterward (without logs and cards)',
      lines.map((message) => renderShownMessage(message)),
    ),
  ];
  const article = `<article id="recovery">${element('div', 'frames', panes.join(''))}</article>`;
  return renderPage('slack', 'A recovery', article, STYLE);
}
