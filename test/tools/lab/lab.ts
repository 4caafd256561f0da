/**
 * A real LXD cluster for tests. This file manages the lab's life cycle and its slot (directory, subnet and link names).
 * Operations on members are in machines.ts, and scenarios are in scenarios.ts.
 *
 * Requires root and Linux. `down` removes everything that the lab created, even if `up` failed.
 */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { renderClustersYaml } from './clusters-yaml.ts';
import { Machines } from './machines.ts';
import { reachScenario, type ScenarioName } from './scenarios.ts';
import { setUpCluster } from './setup.ts';
import {
  getDefaultKind,
  getDefaultSlot,
  type LabPackaging,
  type LabSlot,
  type LabSystem,
  type MemberKind,
  SlotTakenError,
  requireLabScript,
} from './shell.ts';

/** One slot for each subnet from 10.77.10 to 10.77.209. */
const SLOT_COUNT = 200;
let slotsOffered = 0;

export interface LabOptions {
  /** Number of members, from 1 to 7. Defaults to 3. */
  readonly members?: number;
  /** Defaults to LOCKSTEP_LAB_KIND, or else to stand-ins. */
  readonly kind?: MemberKind;
  /** Defaults to LOCKSTEP_LAB_PACKAGING, or else to the snap. */
  readonly packaging?: LabPackaging;
  /** For real members. Defaults to LOCKSTEP_LAB_SYSTEM, or else to Debian. */
  readonly system?: LabSystem;
  /** Leaves the daemons of real members as installed, without a cluster or an instance. */
  readonly isBare?: boolean;
  /** Candidate slots, of which the first free one is used. Defaults to `candidateSlots()`. */
  readonly places?: Iterable<LabSlot>;
  /** A directory to overlay on each member's `/usr`, such as the one from `fetchRustTools`. */
  readonly tools?: string;
}

interface UpOptions {
  /** The lab is removed when the process with this PID exits, even if it does not call `down`. */
  readonly owner?: number;
  readonly tools?: string;
  readonly packaging?: LabPackaging | undefined;
  readonly system?: LabSystem | undefined;
  readonly isBare?: boolean | undefined;
  readonly showsProgress?: boolean;
}

/**
 * Starts a lab. When this resolves, every member is ONLINE on revision 502 and snap refreshes are held. The lab is
 * removed at the latest when this process exits, even if it is killed.
 */
export function startLab(options: LabOptions = {}): Promise<Lab> {
  return setUpCluster('starting the lab', () => startInFreeSlot(options));
}

async function startInFreeSlot(options: LabOptions): Promise<Lab> {
  await sweepLeftovers();
  for (const slot of options.places ?? candidateSlots()) {
    const lab = new Lab(slot, options.members ?? 3, options.kind);
    try {
      await lab.up({
        owner: process.pid,
        packaging: options.packaging,
        system: options.system,
        isBare: options.isBare,
        ...(options.tools === undefined ? {} : { tools: options.tools }),
      });
      return lab;
    } catch (error) {
      if (!(error instanceof SlotTakenError)) throw error;
    }
  }
  throw new Error('all lab slots are in use; to see their lk-* bridges, run: ip -br address');
}

/** Starts the production lab. Its guests are saved with their addresses, so there is only one slot for it. */
export function startProductionLab(packaging: 'incus' | 'lxd'): Promise<Lab> {
  return startLab({ kind: 'emulated', packaging, places: [buildSlot(`lockstep-lab-${process.pid}-0`, 0)] });
}

/** Starts the storage lab: guests with ZFS, LVM, Btrfs and spare disks, in a cluster that has no pool yet. */
export function startStorageLab(packaging: 'incus' | 'lxd', members = 1): Promise<Lab> {
  return startLab({ kind: 'storage', packaging, members });
}

/** Downloads and caches Debian 13's LXD. Labs that start afterward can install it as revision 503. */
export async function fetchPair(): Promise<void> {
  await requireLabScript(getDefaultSlot(), ['pair']);
}

/** Downloads and caches uutils and sudo-rs. Returns a directory that can be overlaid on `/usr`. */
export async function fetchRustTools(): Promise<string> {
  return (await requireLabScript(getDefaultSlot(), ['rust'])).trim();
}

/** A timeout for `prepareRealMembers`. */
export const COLD_BUILD_MS = 1_800_000;

/** Builds and caches the root file system of real members, or throws an error that says what this machine lacks. */
export async function preparePackaging(packaging: LabPackaging, system: LabSystem = 'debian'): Promise<void> {
  const slot = buildSlot('lockstep-lab-none', 0);
  const env = { LOCKSTEP_LAB_KIND: 'real', LOCKSTEP_LAB_PACKAGING: packaging, LOCKSTEP_LAB_SYSTEM: system };
  await requireLabScript(slot, ['prepare'], { env });
}

export function prepareRealMembers(): Promise<void> {
  return preparePackaging('snap');
}

/** Attaches to a running lab, such as one started by `npm run lab up`. */
export function attachLab(slot: LabSlot): Lab {
  const file = join(slot.dir, 'members');
  if (!existsSync(file)) {
    throw new Error(`no lab is running in ${slot.dir}; start one with: npm run lab up`);
  }
  const kind = readFileSync(join(slot.dir, 'kind'), 'utf8').trim() as MemberKind;
  return new Lab(slot, readFileSync(file, 'utf8').trim().split('\n').length, kind);
}

export class Lab extends Machines {
  readonly key: string;
  readonly knownHosts: string;
  /** Path of the configuration file that `up` writes, for `--config`. `clustersYaml` is its content. */
  readonly configPath: string;
  readonly clustersYaml: string;

  constructor(slot: LabSlot, count: number, kind: MemberKind = getDefaultKind()) {
    super(slot, count, kind);
    this.key = join(slot.dir, 'key');
    this.knownHosts = join(slot.dir, 'known_hosts');
    this.configPath = join(slot.dir, 'clusters.yaml');
    this.clustersYaml = renderClustersYaml(this);
  }

  async up({ owner, tools, packaging, system, isBare = false, showsProgress = false }: UpOptions = {}): Promise<void> {
    const env = {
      LOCKSTEP_LAB_KIND: this.kind,
      ...(packaging === undefined ? {} : { LOCKSTEP_LAB_PACKAGING: packaging }),
      ...(system === undefined ? {} : { LOCKSTEP_LAB_SYSTEM: system }),
      ...(isBare && { LOCKSTEP_LAB_BARE: 'yes' }),
      ...(owner === undefined ? {} : { LOCKSTEP_LAB_OWNER: String(owner) }),
      ...(tools === undefined ? {} : { LOCKSTEP_LAB_TOOLS: tools }),
    };
    await requireLabScript(this.place, ['up', String(this.members.length)], { env, showsProgress });
    await writeFile(this.configPath, this.clustersYaml);
    this.pristine = true;
  }

  async down(): Promise<void> {
    await requireLabScript(this.place, ['down']);
  }

  /** Restores every member to its state at the end of `up`. */
  reset(): Promise<void> {
    return setUpCluster('resetting the lab', () => this.#restore());
  }

  /** Resets the cluster and applies a scenario. Once its state is reached, resolves to a one-line description. */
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

/** Removes labs whose test process and cleanup guard were both killed. The directory name contains the owner's PID. */
async function sweepLeftovers(): Promise<void> {
  await requireLabScript(getDefaultSlot(), ['sweep']);
  for (const name of readdirSync(tmpdir())) {
    const [, pid, octet] = /^lockstep-lab-(\d+)-(\d+)$/.exec(name) ?? [];
    if (pid !== undefined && octet !== undefined && !existsSync(`/proc/${pid}`)) {
      await requireLabScript(buildSlot(name, octet), ['down']);
    }
  }
}

function buildSlot(name: string, octet: number | string): LabSlot {
  return { dir: join(tmpdir(), name), net: `10.77.${octet}`, tag: `t${octet}` };
}

/**
 * Yields every slot, starting at an offset that depends on the PID. Each call continues where the previous one stopped.
 */
export function* candidateSlots(): Generator<LabSlot> {
  for (let left = SLOT_COUNT; left > 0; left -= 1) {
    const octet = 10 + ((process.pid + slotsOffered++) % SLOT_COUNT);
    yield buildSlot(`lockstep-lab-${process.pid}-${octet}`, octet);
  }
}
