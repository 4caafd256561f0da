/** The page for the README image: an incident's card in Slack as an alert, as a plan, and once it is resolved. */
import { renderPage, renderPane, renderShownMessage } from './conversation-page.ts';
import { findIncidentThread, type Screen } from './conversation-screens.ts';
import { DOWNGRADE, playConversation } from './conversations.ts';
import { element } from './html.ts';

const STYLE = `main{padding:0}article{margin:0;padding:10px;background:#e9eaed}.desktop{width:500px}.stack{display:grid;gap:10px}`;

export async function renderReadmePage(): Promise<string> {
  const { requests, midway, end } = await playConversation(DOWNGRADE);
  const render = (title: string, screen: Screen): string =>
    renderPane('desktop', title, [renderShownMessage(findIncidentThread(screen).card)]);
  const alert = render('1. The alert', midway.slack);
  const plan = render('2. The same card after Plan recovery', requests[0].screens.slack);
  const resolved = render('3. After the approval and the repair', end.slack);
  const frames = element('div', 'frames', element('div', 'stack', alert + resolved) + plan);
  return renderPage('slack', 'A recovery', `<article id="recovery">${frames}</article>`, STYLE);
}
