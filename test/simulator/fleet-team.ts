/** A team in a recorded Slack, with several monitored clusters and a webhook. Ada is an operator, and Ben an approver. */
import { startFleet, buildFleetClusters } from './fleet.ts';
import { renderMessage } from '../../src/adapters/console/render.ts';
import { aPerson } from '../support/observation/cluster.ts';
import { PLAIN } from '../../src/adapters/console/style.ts';

const NAMES = { U1: 'Ada', U2: 'Ben', U3: 'Dan' };
export const ON_CALL = 'slack:group:S1';

/** A spec is a cluster's name, or see `buildFleetClusters`. The caller closes the team. */
export async function openTeam(...specs) {
  const [messages, events] = [[], []];
  /** `postEveryMs` is the channel's rate limit, and `channel` the reason for which it refuses the bot. */
  const faults = { webhook: null, postEveryMs: 0, channel: null };
  const toShown = ({ message, files = [] }) => ({
    text: renderMessage({ ...message, actions: [] }, { width: Infinity, style: PLAIN }).join('\n'),
    message,
    summary: message.summary,
    tone: message.tone,
    actions: message.actions,
    file: files.map(({ bytes }) => Buffer.from(bytes).toString())[0],
  });
  const slack = {
    platform: 'slack',
    async post({ channel, thread, user }, card, id) {
      if (faults.channel !== null) return { kind: 'blocked', reason: faults.channel };
      const at = fleet.clock.nowMs();
      const afterMs = (messages.findLast((one) => one.channel === channel)?.at ?? 0) + faults.postEveryMs - at;
      if (afterMs > 0) return { kind: 'retry', afterMs, reason: 'rate limit', isRateLimit: true };
      messages.push({
        id,
        at,
        channel,
        thread,
        user,
        mentions: card.calls ?? [],
        ...toShown(card),
        first: toShown(card).text,
      });
      return { kind: 'delivered', externalId: id };
    },
    async edit(_address, externalId, card) {
      Object.assign(messages.find(({ id }) => id === externalId) ?? {}, toShown(card));
      return { kind: 'delivered', externalId };
    },
    async remove(_address, externalId) {
      const index = messages.findIndex(({ id }) => id === externalId);
      if (index < 0) return { kind: 'gone', reason: 'The message was deleted.' };
      messages.splice(index, 1);
      return { kind: 'delivered', externalId };
    },
    nameOf: async (_address, id) => NAMES[id] ?? null,
  };
  const webhook = {
    extraEvents: [],
    async send(event) {
      if (faults.webhook !== null) return { kind: 'retry', afterMs: 0, reason: faults.webhook };
      events.push(event);
      return { kind: 'delivered' };
    },
    isReachable: async () => true,
  };
  const settings = {
    channels: { slack: 'C1', discord: null },
    notify: [ON_CALL],
    roles: { viewers: ['*'], operators: ['slack:U1'], approvers: ['slack:U2'] },
  };
  const clusters = buildFleetClusters(
    specs.map((spec) => ({ ...settings, ...(typeof spec === 'string' ? { name: spec } : spec) })),
  );
  const fleet = startFleet(clusters, { slack, webhook });
  let deliveries = 0;

  /** Returns the messages that were posted meanwhile. */
  async function send(name: string, body, thread = null) {
    const id = Object.keys(NAMES).find((one) => NAMES[one] === name);
    const [from, state] = [messages.length, { isHandled: false }];
    const handled = fleet.process.handle({
      deliveryId: String((deliveries += 1)),
      person: { ...aPerson(`slack:${id}`), displayName: name },
      address: { platform: 'slack', channel: 'C1', user: null, thread },
      body,
      detached: new AbortController().signal,
    });
    void handled.finally(() => (state.isHandled = true));
    while (!state.isHandled) await fleet.wait(1);
    return messages.slice(from);
  }

  async function readExport({ id }, format: string): Promise<string> {
    const posted = await send('Ada', { kind: 'line', text: `timeline ${id} --format ${format}` });
    return posted.find(({ file }) => file !== undefined).file;
  }

  await fleet.wait(70);
  return Object.assign(fleet, {
    messages,
    events,
    webhook,
    faults,
    type: (name: string, text: string, thread?: string) => send(name, { kind: 'line', text }, thread),
    press: (name: string, { id, actions }, label: string, text = null) =>
      send(name, { kind: 'press', token: actions.find((one) => one.label === label).token, text, message: id }),
    /** Lets this many minutes pass, and returns the messages that were posted meanwhile. */
    async watch(minutes = 3) {
      const from = messages.length;
      await fleet.wait(minutes * 60);
      return messages.slice(from);
    },
    /** Oldest first. */
    listIncidents: async (cluster = 'prod') => fleet.store.listIncidents({ cluster }).toReversed(),
    readExport,
    /** Returns the report of an incident or a run without its escapes. */
    readReport: async (subject, format = 'md') => (await readExport(subject, format)).replaceAll('\\', ''),
    setLink(state: 'up' | 'down', names = Object.keys(fleet.sites)): void {
      for (const name of names) fleet.sites[name].isCut = state === 'down';
    },
  });
}
