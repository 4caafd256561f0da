/** Staging and prod with update schedules, a mirror that both use, and days that pass quickly. */
import { listOccurrences } from '../../../src/domain/time/calendar.ts';
import { DAY_MS, MINUTE_MS } from '../../../src/domain/time/units.ts';
import { getPackages, offerPackages } from '../../../src/simulator/model/packages.ts';
import { startTeam } from './team.ts';

export const ZONE = 'Europe/Berlin';
export const APPROVER = 'slack:U2';
const WEEK = ['mon', 'tue', 'wed', 'thu', 'fri', 'sat', 'sun'];

export const schedule = (week, day, options = {}) => ({
  updateSchedule: { week, day, time: '02:00', timezone: ZONE, options: { security: true, ...options } },
});
export const nightly = (to: string) => ({ changeWindow: { days: WEEK, from: '02:00', to, timezone: ZONE } });

export const kernel = (build: number, more = {}) => [
  {
    name: 'linux-image-generic',
    version: `6.8.0-${build}`,
    isSecurity: true,
    needs: `linux-image-6.8.0-${build}-generic`,
  },
  { name: `linux-image-6.8.0-${build}-generic`, version: `6.8.0-${build}`, isSecurity: true, ...more },
];

export async function startSite(...specs) {
  const team = await startTeam(...specs);
  const listRuns = (cluster?: string) => team.store.listRuns({ cluster }).toReversed();
  const listHosts = (cluster: string) => team.sites[cluster].world.state.members;

  /** Goes to the next time of day in Berlin, and lets the runs end that are due. `day` is any day by default. */
  async function goTo(time: string, day?: string): Promise<void> {
    const now = team.clock.nowMs();
    const times = (day === undefined ? WEEK : [day]).flatMap((each) =>
      listOccurrences({ week: 'every', day: each, time, timezone: ZONE }, now, now + 8 * DAY_MS),
    );
    team.skip(Math.max(0, Math.min(...times) - now - MINUTE_MS));
    await team.watch(2);
    await settle();
  }

  async function settle(): Promise<void> {
    while (team.store.listRuns({ states: ['running'] }).length > 0) await team.watch(2);
  }

  return Object.assign(team, {
    listRuns,
    listHosts,
    goTo,
    settle,
    /** Lets nights and mornings pass, and stops at 09:00 on that day. */
    async liveUntil(day: string): Promise<void> {
      const format = new Intl.DateTimeFormat('en', { weekday: 'short', timeZone: ZONE });
      do {
        await goTo('02:00');
        await goTo('09:00');
      } while (format.format(team.clock.nowMs()).toLowerCase() !== day);
    },
    publish(offers, clusters = Object.keys(team.sites)): void {
      for (const host of clusters.flatMap(listHosts)) offerPackages(host, offers);
    },
    listVersions: (cluster: string, name: string) =>
      listHosts(cluster).map((host) => getPackages(host).installed[name]?.version),
    listKernels: (cluster: string) => listHosts(cluster).map((host) => getPackages(host).runningKernel),
    /** Ben presses Approve on each waiting card of these clusters. Returns how often. */
    async approveAll(clusters = Object.keys(team.sites)): Promise<number> {
      const findLabel = ({ actions }) => actions.find(({ label }) => label.startsWith('Approve'))?.label;
      const cards = team.messages.filter((card) => findLabel(card) && clusters.includes(card.summary.split(':')[0]));
      for (const card of cards) await team.press('Ben', card, findLabel(card));
      if (cards.length > 0) await team.watch(0.5);
      return cards.length;
    },
    /** The first text of each message that has mentioned somebody since the last call. */
    takeCalls() {
      const calls = team.messages.filter(({ mentions, isTaken }) => mentions.length > 0 && !isTaken);
      for (const call of calls) call.isTaken = true;
      return calls.map((call) => ({ ...call, text: call.first }));
    },
  });
}
