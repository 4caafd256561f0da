/** Checks that every card in the database exists on its chat platform and shows the current state. */
import { renderPayload } from '../../../../src/adapters/discord/render.ts';
import { renderMessage } from '../../../../src/adapters/slack/render.ts';
import { openStore, type SqliteStore } from '../../../../src/adapters/sqlite/open-store.ts';
import { createCardRenderer } from '../../../../src/app/run/render-card.ts';
import type { RenderedMessage } from '../../../../src/ports/chat.ts';
import type { Card } from '../../../../src/ports/store.ts';
import { realClock } from '../../../support/ssh/system.ts';
import type { ChatFixture } from './chat-fixture.ts';

export interface CardCheckResult {
  readonly cards: number;
  readonly runs: readonly string[];
  readonly approvals: number;
  readonly wrong: readonly string[];
}

/** Call this only after Lockstep has stopped. */
export async function checkCards(stage: ChatFixture): Promise<CardCheckResult> {
  const opened = openStore({ dataDir: stage.dataDir, command: 'bench', clock: realClock });
  if (!opened.ok) throw new Error(opened.error.text);
  const store = opened.value;
  try {
    const { clusters } = stage;
    const tokenKey = (await store.getMeta('token-key')) ?? '';
    const present = createCardRenderer({ store, clock: realClock, clusters, tokenKey });
    const cards = await allCards(store);
    const wrong: string[] = [];
    for (const card of cards) {
      const rendered = await present.render(card.subject, card.address.platform);
      const mismatch = rendered === null ? 'can no longer be rendered' : findMismatch(stage, card, rendered);
      if (mismatch !== null) wrong.push(`a ${card.subject.kind} card on ${card.address.platform} ${mismatch}`);
    }
    const runs = await store.listRuns({});
    const approvals = runs.flatMap((run) => run.approvals).length;
    return { cards: cards.length, runs: runs.map(({ state }) => state), approvals, wrong };
  } finally {
    await store.close();
  }
}

async function allCards(store: SqliteStore): Promise<readonly Card[]> {
  const [runs, incidents, entries] = await Promise.all([
    store.listRuns({}),
    store.listIncidents({}),
    store.listTimeline({}),
  ]);
  const subjects: readonly Card['subject'][] = [
    ...runs.map(({ id }) => ({ kind: 'run', run: id }) as const),
    ...incidents.map(({ id }) => ({ kind: 'incident', incident: id }) as const),
    ...entries.map(({ sequence }) => ({ kind: 'timeline-entry', sequence }) as const),
  ];
  return (await Promise.all(subjects.map((subject) => store.listCards(subject)))).flat();
}

/** Describes how the posted message differs from the rendered card. Returns null if they match. */
function findMismatch({ slack, discord }: ChatFixture, card: Card, rendered: RenderedMessage): string | null {
  const { address, externalId } = card;
  if (externalId === null) return 'was never posted';
  if (card.deliveredRevision < card.revision) return 'has an undelivered update';
  if (address.platform === 'slack') {
    const { text, blocks } = renderMessage(rendered.message, rendered.data);
    const shown = slack.message({ channel: address.channel, ts: externalId });
    return shown === undefined ? 'is missing' : compareContent([shown.text, shown.blocks], [text, blocks]);
  }
  const { content, embeds } = renderPayload(rendered);
  const shown = discord.world.messages.find(({ id, deleted }) => id === externalId && !deleted);
  return shown === undefined ? 'is missing' : compareContent([shown.content, shown.embeds], [content, embeds]);
}

/** JSON replacer that omits `block_id`, which Slack adds to blocks that were sent without one. */
function omitBlockId(key: string, value: unknown): unknown {
  return key === 'block_id' ? undefined : value;
}

function compareContent(shown: unknown, expected: unknown): string | null {
  return JSON.stringify(shown, omitBlockId) === JSON.stringify(expected, omitBlockId)
    ? null
    : 'does not match the database';
}
