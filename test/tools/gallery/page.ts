/**
 * Renders all card samples of one platform as a self-contained HTML page: an index, then each card in each of the
 * platform's layouts.
 */
import { getLineBudget, countCardLines } from './budget.ts';
import { discordBody, listDiscordPrompts } from './discord-html.ts';
import { element, escapeHtml } from './html.ts';
import { SAMPLE_TIME } from './status-samples.ts';
import type { CardSample } from './card-sample.ts';
import { slackBody, listSlackPrompts, slackSummary } from './slack-html.ts';
import type { ChatPlatform } from './stage.ts';
import { getStyles } from './styles.ts';

const FRAMES = { slack: ['desktop', 'desktop dark', 'phone'], discord: ['desktop', 'phone'] } as const;
const LOCATION_LABELS: Readonly<Record<CardSample['place'], string>> = {
  channel: '',
  thread: '↳ in the thread',
  private: 'Only visible to you',
  home: '',
};

export function renderGalleryPage(platform: ChatPlatform, samples: readonly CardSample[]): string {
  const title = `Lockstep in ${platform === 'slack' ? 'Slack' : 'Discord'}: ${samples.length} cards`;
  const groups = [...new Set(samples.map(({ group }) => group))];
  const within = (group: string): readonly CardSample[] => samples.filter((sample) => sample.group === group);
  const index = groups.map((group) => element('b', '', group) + within(group).map(linkTo).join('')).join('');
  const body = groups
    .map(
      (group) =>
        element('h2', '', group) +
        within(group)
          .map((each) => renderArticle(platform, each))
          .join(''),
    )
    .join('');
  return `<!doctype html>
<html lang="en"><head><meta charset="utf-8"><meta name="viewport" content="width=device-width">
<title>${title}</title><style>${getStyles(platform)}</style></head>
<body><main><h1>${title}</h1><nav>${index}</nav>${body}</main></body></html>
`;
}

function linkTo({ id, title }: CardSample): string {
  return `<a href="#${id}">${escapeHtml(title)}</a>`;
}

function renderArticle(platform: ChatPlatform, sample: CardSample): string {
  const body = platform === 'slack' ? slackBody(sample) : discordBody(sample);
  const frames = FRAMES[platform].map((kind) => element('div', `frame ${kind}`, renderChatMessage(sample, body)));
  const prompts = platform === 'slack' ? listSlackPrompts(sample) : listDiscordPrompts(sample);
  const push = platform === 'slack' ? [`Notification: ${slackSummary(sample)}`] : [];
  const captions = [...push, ...prompts.map((ask) => `Prompt on click: ${ask}`)];
  const notes = captions.map((line) => element('p', '', line)).join('');
  const head = element('h3', '', escapeHtml(`${sample.title} (${formatLineCount(sample)})`));
  return `<article id="${sample.id}">${head}${element('div', 'frames', frames.join(''))}${notes}</article><br>`;
}

/** Formats a card's height on a phone, such as `9 of 12 lines`. The budget is omitted if the card has none. */
export function formatLineCount(sample: CardSample): string {
  const [lines, budget] = [countCardLines(sample.rendered.message), getLineBudget(sample)];
  return budget === null ? `${lines} lines` : `${lines} of ${budget} lines`;
}

/** Wraps a message body with the avatar, sender and time that a channel shows. */
function renderChatMessage({ place }: CardSample, body: string): string {
  if (place === 'home') return element('div', 'home message', element('div', 'body', body));
  const mark = LOCATION_LABELS[place] === '' ? '' : element('div', 'mark', LOCATION_LABELS[place]);
  const time = new Date(SAMPLE_TIME).toISOString().slice(11, 16);
  const who = element('div', 'who', `<b>Lockstep</b><i>APP</i><time>${time}</time>`);
  return element('div', 'message', element('div', 'avatar', 'L') + element('div', 'body', mark + who + body));
}
