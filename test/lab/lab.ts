/**
 * A real LXD cluster for tests: start it, break it in a named way, look at it, take it away.
 * Owns the life cycle of a lab and where it lives; single members are in machines.ts, named states in scenarios.ts.
 * Needs root and Linux. Everything a lab makes is gone after `down`, also when `up` failed.
 */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { renderClustersYaml } from './clusters-yaml.ts';
import { Machines } from './machines.ts';
import { reachScenario, type ScenarioName } from './scenarios.ts';
import { setUpCluster } from './setup.ts';
import { defaultPlace, type LabPlace, PlaceTaken, requireLabScript } from './shell.ts';

/** 10.77.10 to 10.77.209. */
const PLACES = 200;
let placesOffered = 0;

export interface LabOptions {
  /** 1 to 7; 3 unless told. */
  readonly members?: number;
  /** It lives in the first of these that is free; `placesInTurn` unless told. */
  readonly places?: Iterable<LabPlace>;
  /** A directory that is laid over each member's `/usr`, such as that of `fetchRustTools`. */
  readonly tools?: string;
}

/**
 * Start a lab: when this resolves, every member is ONLINE on revision 502 and refreshes are held. It goes away with this process at
 * the latest, however that ends.
 */
export function startLab(options: LabOptions = {}): Promise<Lab> {
  return setUpCluster('starting the lab', () => startInFreePlace(options));
}

async function startInFreePlace(options: LabOptions): Promise<Lab> {
  await sweepLeftovers();
  for (const place of options.places ?? placesInTurn()) {
    const lab = new Lab(place, options.members ?? 3);
    try {
      await lab.up({ owner: process.pid, ...(options.tools === undefined ? {} : { tools: options.tools }) });
      return lab;
    } catch (error) {
      if (!(error instanceof PlaceTaken)) throw error;
    }
  }
  throw new Error('every place for a lab is taken; the bridges lk-* say by whom: ip -br address');
}

/** Debian 13's LXD, fetched once: a lab that is started afterwards can install it, as revision 503. */
export async function fetchPair(): Promise<void> {
  await requireLabScript(defaultPlace(), ['pair']);
}

/** uutils and sudo-rs as a directory that can be laid over `/usr`, fetched once. */
export async function fetchRustTools(): Promise<string> {
  return (await requireLabScript(defaultPlace(), ['rust'])).trim();
}

/** A lab that is up already, such as one started by `npm run lab up`. */
export function attachLab(place: LabPlace): Lab {
  const file = join(place.dir, 'members');
  if (!existsSync(file)) {
    throw new Error(`no lab is up in ${place.dir}; start one with: npm run lab up`);
  }
  return new Lab(place, readFileSync(file, 'utf8').trim().split('\n').length);
}

export class Lab extends Machines {
  readonly key: string;
  readonly knownHosts: string;
  /** The file that `up` writes, for `--config`; and its text. */
  readonly configPath: string;
  readonly clustersYaml: string;

  constructor(place: LabPlace, count: number) {
    super(place, count);
    this.key = join(place.dir, 'key');
    this.knownHosts = join(place.dir, 'known_hosts');
    this.configPath = join(place.dir, 'clusters.yaml');
    this.clustersYaml = renderClustersYaml(this);
  }

  /** With an owner, a process id, the lab is taken down also when that process ends without a word. */
  async up({ owner, tools }: { readonly owner?: number; readonly tools?: string } = {}): Promise<void> {
    const env = {
      ...(owner === undefined ? {} : { LOCKSTEP_LAB_OWNER: String(owner) }),
      ...(tools === undefined ? {} : { LOCKSTEP_LAB_TOOLS: tools }),
    };
    await requireLabScript(this.place, ['up', String(this.members.length)], { env });
    await writeFile(this.configPath, this.clustersYaml);
    this.pristine = true;
  }

  async down(): Promise<void> {
    await requireLabScript(this.place, ['down']);
  }

  /** Bring every member back to where it was at the end of `up`, whatever has happened since. */
  reset(): Promise<void> {
    return setUpCluster('resetting the lab', () => this.#restore());
  }

  /** From a healthy cluster into a named state. Resolves with one line of what is true, once it is. */
  scenario(name: ScenarioName): Promise<string> {
    return setUpCluster(`reaching the scenario ${name}`, async () => {
      await this.#restore();
      return reachScenario(this, name);
    });
  }

  async #restore(): Promise<void> {
    if (this.pristine) return;
    await requireLabScript(this.place, ['reset']);
    this.pristine = true;
  }
}

/** Take down what test runs left behind whose guard was ended too: the name of a chosen place says whose it is. */
async function sweepLeftovers(): Promise<void> {
  await requireLabScript(defaultPlace(), ['sweep']);
  for (const name of readdirSync(tmpdir())) {
    const [, pid, third] = /^lockstep-lab-(\d+)-(\d+)$/.exec(name) ?? [];
    if (pid !== undefined && third !== undefined && !existsSync(`/proc/${pid}`)) {
      await requireLabScript(chosenPlace(name, third), ['down']);
    }
  }
}

function chosenPlace(name: string, third: number | string): LabPlace {
  return { dir: join(tmpdir(), name), net: `10.77.${third}`, tag: `t${third}` };
}

/** All places, from one that differs between processes. Each call goes on where the last one ended. */
export function* placesInTurn(): Generator<LabPlace> {
  for (let left = PLACES; left > 0; left -= 1) {
    const third = 10 + ((process.pid + placesOffered++) % PLACES);
    yield chosenPlace(`lockstep-lab-${process.pid}-${third}`, third);
  }
}
