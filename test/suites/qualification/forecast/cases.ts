/**
 * The instances of the forecast test. A case is a list of traits, at most one from each dimension. The table says how to
 * create an instance, and never what happens to it.
 */

/**
 * What a trait requires of the lab. A recorded pool is a shared one that exists only in the database, for instances
 * that never start. `lxd-6` and `incus-7` include later versions. Incus counts as `after-lxd-5.0`.
 */
export type Need =
  | 'vm'
  | 'ceph'
  | 'ovn'
  | 'recorded-ceph'
  | 'recorded-lvm'
  | 'third-member'
  | 'after-lxd-5.0'
  | 'lxd-6'
  | 'incus'
  | 'incus-7';

type Settings = Readonly<Record<string, string>>;

export interface Trait {
  readonly needs?: readonly Need[];
  /** How often `drawCases` picks it, compared with the others of its dimension. Defaults to 1. */
  readonly weight?: number;
  readonly config?: Settings;
  /** In a value, NAME stands for the instance's name. */
  readonly device?: Settings;
  readonly pool?: string;
  readonly project?: string;
  readonly profiles?: readonly string[];
  /** The lab cannot start an instance with this trait. */
  readonly neverStarts?: true;
}

const setMode = (mode: string): Trait => ({ config: { 'cluster.evacuate': mode } });
const setGroup = (group: string): Trait => ({ needs: ['after-lxd-5.0'], config: { 'volatile.cluster.group': group } });
const attach = (pool: string): Settings => ({ type: 'disk', path: '/data', pool, source: 'NAME' });
const VM = { 'security.secureboot': 'false', 'limits.memory': '128MiB' };

/** `cluster.ts` creates the projects, profiles, groups and networks that are named here. The first trait is the default. */
const DIMENSIONS = {
  type: {
    container: { weight: 6 },
    vm: { needs: ['vm'], config: VM },
    'stateful-vm': { needs: ['vm'], config: { ...VM, 'migration.stateful': 'true' } },
    'stateful-container': { needs: ['incus'], config: { 'migration.stateful': 'true' }, neverStarts: true },
  },
  state: { running: { weight: 4 }, stopped: { weight: 7 }, frozen: {} },
  pool: {
    'on-dir': {},
    'on-ceph': { needs: ['ceph'], pool: 'rbd' },
    'on-recorded-ceph': { needs: ['recorded-ceph'], weight: 0, neverStarts: true },
    'on-recorded-lvm': { needs: ['recorded-lvm'], weight: 0, neverStarts: true },
  },
  mode: {
    'mode-unset': { weight: 8 },
    auto: { ...setMode('auto'), weight: 2 },
    stop: { ...setMode('stop'), weight: 2 },
    migrate: { ...setMode('migrate'), weight: 2 },
    'live-migrate': setMode('live-migrate'),
    'force-stop': { ...setMode('force-stop'), needs: ['incus'], weight: 2 },
    'stateful-stop': { ...setMode('stateful-stop'), needs: ['incus'] },
    'stop-by-profile': { profiles: ['stop'] },
    'auto-over-profile': { ...setMode('auto'), profiles: ['stop'] },
    'migrate-by-last-profile': { profiles: ['stop', 'migrate'] },
  },
  device: {
    'no-device': { weight: 2 },
    'nic-network': { device: { type: 'nic', network: 'managed0' } },
    'nic-managed-parent': { device: { type: 'nic', nictype: 'bridged', parent: 'managed0' } },
    'nic-unmanaged-parent': { device: { type: 'nic', nictype: 'bridged', parent: 'unmanaged0' } },
    'nic-macvlan-network': { device: { type: 'nic', network: 'macvlan0' } },
    'nic-macvlan-parent': { device: { type: 'nic', nictype: 'macvlan', parent: 'unmanaged0' } },
    'nic-physical-network': {
      needs: ['after-lxd-5.0'],
      device: { type: 'nic', network: 'physical0' },
      neverStarts: true,
    },
    'nic-p2p': { device: { type: 'nic', nictype: 'p2p' } },
    'nic-ovn': { needs: ['ovn'], device: { type: 'nic', network: 'ovn0' } },
    proxy: { device: { type: 'proxy', listen: 'unix:@NAME', connect: 'unix:@NAME' }, neverStarts: true },
    'unix-char': { device: { type: 'unix-char', source: '/dev/zero', path: '/dev/extra' } },
    usb: { device: { type: 'usb', vendorid: 'ffff' }, neverStarts: true },
    gpu: { device: { type: 'gpu' }, neverStarts: true },
    tpm: { device: { type: 'tpm', path: '/dev/tpm0', pathrm: '/dev/tpmrm0' }, neverStarts: true, needs: ['incus'] },
    'device-by-profile': { profiles: ['device'] },
    'masked-device': { profiles: ['device'], device: { type: 'none' } },
    'host-path': { device: { type: 'disk', path: '/data', source: '/srv' } },
    tmpfs: { needs: ['incus-7'], device: { type: 'disk', path: '/data', source: 'tmpfs:' } },
    'local-volume': { device: attach('local') },
    'volume-on-each-member': { device: attach('local') },
    'ceph-volume': { needs: ['ceph'], device: attach('rbd') },
    'recorded-ceph-volume': { needs: ['recorded-ceph'], device: attach('ceph'), neverStarts: true },
    'recorded-lvm-volume': { needs: ['recorded-lvm'], device: attach('lvmcluster'), neverStarts: true },
    'cloud-init-disk': { needs: ['vm'], weight: 0, device: { type: 'disk', source: 'cloud-init:config' } },
    'agent-disk': { needs: ['vm', 'incus'], weight: 0, device: { type: 'disk', source: 'agent:config' } },
  },
  autostart: {
    'autostart-unset': { weight: 6 },
    autostart: { config: { 'boot.autostart': 'true' } },
    'no-autostart': { config: { 'boot.autostart': 'false' } },
    'last-state': { needs: ['incus-7'], config: { 'boot.autostart': 'last-state' } },
  },
  project: {
    'default-project': { weight: 8 },
    'other-project': { project: 'other' },
    'restricted-to-pair': { project: 'pair' },
    'restricted-to-alone': { project: 'alone' },
    'unrestricted-with-groups': { project: 'unrestricted' },
  },
  group: {
    'no-group': { weight: 8 },
    'group-pair': setGroup('pair'),
    'group-alone': setGroup('alone'),
    'group-reserved': { ...setGroup('reserved'), needs: ['after-lxd-5.0', 'third-member'] },
  },
  lifetime: { persistent: { weight: 9 }, ephemeral: {} },
  copies: { 'no-copy': { weight: 8 }, snapshot: {}, backup: {} },
  protection: {
    unprotected: { weight: 8 },
    'delete-protected': { config: { 'security.protection.delete': 'true' } },
    'start-protected': { needs: ['lxd-6'] },
  },
} as const satisfies Record<string, Record<string, Trait>>;

export type TraitName = { [D in keyof typeof DIMENSIONS]: keyof (typeof DIMENSIONS)[D] }[keyof typeof DIMENSIONS];

/** For example `['stateful-vm', 'on-ceph', 'nic-ovn']`. The empty list is a running container on a local pool. */
export type Case = readonly TraitName[];

export const TRAITS: Readonly<Record<TraitName, Trait>> = Object.assign({}, ...Object.values(DIMENSIONS));

export function has(traits: Case, ...names: readonly TraitName[]): boolean {
  return names.some((name) => traits.includes(name));
}

export function isPossible(traits: Case, features: readonly Need[]): boolean {
  const isIdle = has(traits, 'stopped') && !has(traits, 'autostart');
  return traits.every((name) => {
    const { needs = [], neverStarts } = TRAITS[name];
    return needs.every((need) => features.includes(need)) && (isIdle || neverStarts !== true);
  });
}

/**
 * Cases that may fail an evacuation or lose data on some daemon, which would spoil the result of the others. Each gets
 * an evacuation of its own. Lockstep has to refuse exactly those that do harm.
 */
export const RISKY_CASES: readonly Case[] = [
  ['ephemeral'],
  ['ephemeral', 'force-stop'],
  ['ephemeral', 'stopped', 'autostart'],
  ['backup'],
  ['backup', 'stopped'],
  ['delete-protected'],
  ['start-protected'],
  ['start-protected', 'stop'],
  ['live-migrate'],
  ['live-migrate', 'group-alone'],
  ['live-migrate', 'stopped', 'autostart'],
  ['stateful-stop'],
  ['local-volume', 'migrate'],
  ['local-volume', 'migrate', 'stopped'],
  ['group-reserved'],
  ['group-alone', 'stopped'],
  ['host-path'],
  ['stateful-vm', 'group-alone'],
  ['vm', 'live-migrate'],
  ['vm', 'stateful-stop'],
];

function isRisky(traits: Case, features: readonly Need[]): boolean {
  const isIncus6 = features.includes('incus') && !features.includes('incus-7');
  const isRunning = !has(traits, 'stopped');
  const stays = has(traits, 'stop', 'stop-by-profile', 'force-stop', 'stateful-stop');
  const mustMove = has(traits, 'migrate', 'live-migrate', 'migrate-by-last-profile');
  return (
    (has(traits, 'ephemeral', 'live-migrate') && (isRunning || has(traits, 'autostart'))) ||
    (has(traits, 'backup', 'delete-protected') && !stays) ||
    (has(traits, 'start-protected', 'stateful-stop') && isRunning) ||
    (has(traits, 'local-volume') && mustMove) ||
    (has(traits, 'group-alone', 'group-reserved') && isIncus6 && !stays) ||
    (has(traits, 'host-path') && !stays && !mustMove)
  );
}

/** Draws different cases that can share an evacuation. Each trait that the lab has the means for occurs in them. */
export function drawCases(seed: number, count: number, features: readonly Need[]): readonly Case[] {
  const draw = createDrawer(seed, features);
  const isUsable = (traits: Case): boolean => isPossible(traits, features) && !isRisky(traits, features);
  // A trait shows its effect best if no other one decides the outcome.
  const plain = (Object.keys(TRAITS) as TraitName[])
    .filter((name) => !isDefault(name) && TRAITS[name].weight !== 0)
    .flatMap((name): Case[] => [[name], [name, 'stopped'], [name, 'stop']].filter(isUsable).slice(0, 1) as Case[]);
  return fill([[], ...plain], count, draw, isUsable);
}

/** Draws the instances of a member that is then removed. Three of four are on shared storage. */
export function drawRemovalCases(seed: number, count: number, features: readonly Need[]): readonly Case[] {
  const draw = createDrawer(seed, features);
  const pools = (['on-dir', 'on-recorded-ceph', 'on-recorded-lvm', 'on-recorded-ceph'] as const).map((pool) =>
    isPossible([pool, 'stopped'], features) ? pool : 'on-recorded-ceph',
  );
  let turn = 0;
  const plain: readonly Case[] = [
    [],
    ['local-volume'],
    ['recorded-ceph-volume', 'stopped'],
    ...(
      ['backup', 'snapshot', 'ephemeral', 'delete-protected', 'stop', 'local-volume', 'recorded-ceph-volume'] as const
    ).map((name): Case => ['on-recorded-ceph', 'stopped', name]),
    ['on-recorded-ceph', 'stopped', 'restricted-to-alone'],
    ['on-recorded-ceph', 'stopped', 'unrestricted-with-groups'],
    ['on-recorded-ceph', 'stopped', 'group-alone'],
  ];
  return fill(
    plain,
    count,
    () => [...draw(), pools[turn++ % pools.length]],
    (traits) => isPossible(traits, features),
  );
}

function fill(first: readonly Case[], count: number, draw: () => Case, isUsable: (traits: Case) => boolean): Case[] {
  const cases = new Map(first.filter(isUsable).map((traits) => [traits.toSorted().join(), traits]));
  while (cases.size < count) {
    const traits = draw();
    if (isUsable(traits)) cases.set(traits.toSorted().join(), traits);
  }
  return [...cases.values()];
}

function isDefault(name: TraitName): boolean {
  return Object.values(DIMENSIONS).some((dimension) => Object.keys(dimension)[0] === name);
}

function createDrawer(seed: number, features: readonly Need[]): () => Case {
  const random = createRandom(seed);
  const urns = Object.values(DIMENSIONS).map((dimension) =>
    (Object.keys(dimension) as TraitName[])
      .filter((name) => isPossible([name, 'stopped'], features))
      .flatMap((name) => Array.from({ length: TRAITS[name].weight ?? 1 }, () => name)),
  );
  return () => urns.map((urn) => urn[Math.floor(random() * urn.length)]).filter((name) => !isDefault(name));
}

/** The generator of Park and Miller. */
function createRandom(seed: number): () => number {
  let state = seed;
  return () => {
    state = (state * 48_271) % 2_147_483_647;
    return state / 2_147_483_647;
  };
}
