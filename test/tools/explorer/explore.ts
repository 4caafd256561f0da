/** Plays a story, ends its faults, and follows Lockstep's advice to the end. */
import { AdviceTruth } from './advice-truth.ts';
import { createHosts, injectFault, repairNetwork } from './hosts.ts';
import { Operator } from './operator.ts';
import { playPlannedWork } from './planned-work.ts';
import { startService } from './service.ts';
import { type Action, formatStory, shortenStory, type Story } from './story.ts';
import { Truth } from './truth.ts';
import { Violation } from './violation.ts';
import { Users } from './users.ts';

export interface Exploration {
  /** The invariant that was violated, or null. */
  readonly violation: string | null;
  readonly transcript: readonly string[];
  /** The states that runs reached, the findings of `status`, and how the story ended. */
  readonly reached: readonly string[];
}

export async function explore(story: Story): Promise<Exploration> {
  const transcript = [
    `seed ${story.seed}: ${story.size} members, ${story.series}${story.hasHealing ? ', automatic healing' : ''}${story.watchEveryS === null ? '' : ', monitored'}`,
  ];
  const log = (line: string): void => {
    // A comparison repeats its call for minutes.
    if (
      line !== transcript.findLast((earlier) => !earlier.includes(' user at ')) ||
      !line.includes('compare-instances')
    )
      transcript.push(line);
  };
  const simulation = createHosts(story);
  const users = new Users(simulation, story.seed, story.users, log);
  const truth = new Truth(simulation, log, users, story.badUpdate);
  if (story.keepsFirstInstances === true) for (const name of users.expected.keys()) users.reserve(name);
  const service = startService(simulation, truth, story);
  const advice = new AdviceTruth(simulation, service, log);
  const operator = new Operator(simulation, service, truth, advice, log);
  const players: Record<Action['kind'], (action) => unknown> = {
    'planned work': (work) => playPlannedWork({ simulation, service, truth, users, operator, log }, work),
    fault({ fault, members, waitS }) {
      log(`${fault}: ${members.join(' ')}, then ${waitS} s pass`);
      truth.noteFault();
      for (const name of members) injectFault(simulation, simulation.member(name), fault);
      return service.wait(waitS);
    },
    write: ({ member }) => truth.write(simulation.member(member)) && log(`write on ${member}`),
    'user stops': ({ instance }) => users.stop(instance),
    wait({ waitS }) {
      log(`${waitS} s pass`);
      return service.wait(waitS);
    },
    'follow status': (action) => operator.followStatus(action),
    'follow card': ({ choice, steps }) => operator.followCard(choice, steps),
    request: ({ line, steps }) => operator.request(line, steps),
    'go back': ({ how }) => operator.goBack(how),
    abort: () => operator.abort(),
    'read status': () => operator.readStatus(),
    'paste late': () => operator.pasteLate(),
    async interruption({ how }) {
      const members = [service.link.member || 'm1'];
      if (how === 'kill') return players['kill Lockstep'](null);
      if (how === 'power cycle') {
        await players.fault({ fault: 'power loss', members, waitS: 30 });
        return players.fault({ fault: 'return', members, waitS: 30 });
      }
      log(how);
      service.link.loses = how === 'lost answer' ? 'answer' : 'request';
      return undefined;
    },
    'kill Lockstep'() {
      log('Lockstep is killed');
      service.kill();
    },
  };
  try {
    for (const action of story.actions) await players[action.kind](action);
    log('the faults end');
    for (const member of simulation.world.state.members) repairNetwork(member);
    await players.fault({
      fault: 'return',
      members: simulation.names.filter((name) => !story.neverReturning.includes(name)),
      waitS: 30,
    });
    const end = await operator.followToTheEnd();
    return {
      violation: advice.violations[0]?.invariant ?? null,
      transcript,
      reached: [...operator.seen, ...users.seen, ...truth.hosts.seen, ...truth.harm.seen, `end: ${end}`],
    };
  } catch (error) {
    log(error instanceof Violation ? `VIOLATION ${error.message}` : error.stack);
    return {
      violation: error instanceof Violation ? error.invariant : 'exception',
      transcript,
      reached: [...operator.seen, ...users.seen, ...truth.hosts.seen, ...truth.harm.seen],
    };
  } finally {
    await service.close();
  }
}

/** Returns the shortest story that violates the same invariant: its transcript, and its entry for `regressions.ts`. */
export async function explainViolation(story: Story, violation: string): Promise<string> {
  const shortest = await shortenStory(story, async (one) => (await explore(one)).violation === violation);
  const { transcript, reached } = await explore(shortest);
  return [...transcript, '', formatStory(shortest, violation, reached)].join('\n');
}
