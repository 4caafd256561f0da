/** A team whose hosts have updates, and what the tests ask about those hosts. */
import { beginInstallation, getPackages, offerPackages } from '../../../src/simulator/model/packages.ts';
import { REBOOT_REQUIRED_FILE } from '../../../src/simulator/model/reboot.ts';
import type { PackageOffer } from '../../../src/simulator/model/types.ts';
import { listStagedFiles } from '../../simulator/model-updates.ts';
import { approve, findNewestRun } from './procedure-requests.ts';
import { startTeam } from './team.ts';

const MAX_START_S = 60;

/** As unattended-upgrades would. It ends a moment later. */
export function installByHand(site, name: string, offers: readonly PackageOffer[]): void {
  beginInstallation(site.world, site.member(name), offers);
}

/** Each host is offered the same updates. m1 is the leader, so a run takes m2, m3 and then m1. */
export async function startHosts(offers: readonly PackageOffer[], settings = {}) {
  const team = await startTeam({ name: 'prod', ...settings });
  const site = team.sites.prod;
  const { members } = site.world.state;
  for (const member of members) offerPackages(member, offers);
  const listImpacts = (name: string, kind: string): readonly string[] =>
    site.member(name).impact.flatMap(({ event }) => (event.startsWith(kind) ? [event] : []));
  return {
    team,
    site,
    listImpacts,
    /** Lists the hosts that have had this kind of impact, such as `apt-started` or `instances-stopped`. */
    listHosts: (kind: string): readonly string[] => site.names.filter((name) => listImpacts(name, kind).length > 0),
    listStaging: (): readonly string[] =>
      members.filter((member) => listStagedFiles(site.world.disk(member)).length > 0).map(({ name }) => name),
    getPackages: (name: string) => getPackages(site.member(name)),
    readState: async (): Promise<string | undefined> => (await findNewestRun(team))?.state,
    /** Returns the last answer, which is the plan's card or a refusal. */
    request: async (line: string) => (await team.type('Ada', line)).at(-1),
    async approve(minutes = 10): Promise<void> {
      await approve(team);
      await team.watch(minutes);
    },
    async approveUntilInstalling(name: string): Promise<void> {
      await approve(team);
      for (let seconds = 0; !getPackages(site.member(name)).isInstalling; seconds += 1) {
        if (seconds > MAX_START_S) throw new Error(`apt has not started on ${name}`);
        await team.wait(1);
      }
    },
    async resume(choice: 'retry' | 'done' = 'retry'): Promise<void> {
      await team.type(choice === 'done' ? 'Ben' : 'Ada', `resume ${(await findNewestRun(team)).id} ${choice} &`);
      await team.watch(10);
    },
    requireReboot: (name: string): void => site.world.disk(site.member(name)).write(REBOOT_REQUIRED_FILE, ''),
    afterStep(kind: string, name: string, action: () => void): void {
      team.failpoints.arm('after-outcome', ({ id, member }) => {
        if (id.endsWith(kind) && member === name) action();
      });
    },
  };
}
