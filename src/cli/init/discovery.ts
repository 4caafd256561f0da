/** Finds a cluster's members through one of them, and opens a root shell on each. It changes nothing on the members. */
import pLimit from 'p-limit';
import { err, ok, type Result } from '../../domain/common/result.ts';
import type { ClusterConfig } from '../../domain/observation/cluster-config.ts';
import type { MemberFacts } from '../../domain/observation/observation.ts';
import { getPackaging } from '../../domain/observation/packaging.ts';
import type { MemberCall } from '../../domain/plan/member-call.ts';
import { DISCOVERY_MESSAGES } from '../../messages/cli/init.ts';
import type { Hint } from '../../text/hint.ts';
import { formatSshError } from './admin-ssh.ts';
import type { HostKey } from './host-keys.ts';
import { createLogins, type LoginDeps, type Logins, MAX_CONCURRENT_HOSTS } from './logins.ts';
import {
  findAddressHost,
  identifyMember,
  isListCurrent,
  isSameCluster,
  type ListedMember,
  listHostNames,
  listMembers,
} from './member-list.ts';
import type { RootShell } from './root-shell.ts';
import { listCandidateRoutes, type Route } from './routes.ts';
import { createClock } from '../../adapters/system/clock.ts';
import { createIds } from '../../adapters/system/ids.ts';
import { logPatterns, releaseTable } from '../../lxd/data/index.ts';
import { parseFrame } from '../../lxd/parse/frame.ts';
import { parseMember } from '../../lxd/parse/member.ts';
import { buildProbeCall } from '../../lxd/probe-calls.ts';
import { buildCallScript } from '../../lxd/program.ts';

export interface DiscoveredMember {
  readonly name: string;
  /** For a member that was not reached, the best guess. Null if neither its name nor its address is a valid host. */
  readonly route: Route | null;
  readonly shell: Result<RootShell, Hint>;
}

export interface DiscoveryDeps extends LoginDeps {
  /** The cluster's entry in an existing clusters.yaml. */
  readonly configured: ClusterConfig | null;
}

interface Discovery extends DiscoveryDeps {
  readonly logins: Logins;
}

const MAX_MEMBERS = 256;

/** Fails only if the first of `seeds` that answers cannot be used. A failure of another member is recorded in its entry. */
export async function discoverCluster(
  deps: DiscoveryDeps,
  seeds: readonly Route[],
): Promise<Result<readonly DiscoveredMember[], Hint>> {
  const discovery = { ...deps, logins: createLogins(deps) };
  const seedKey = await scanSeeds(discovery, seeds);
  if (!seedKey.ok) return seedKey;
  const seed = await inspectSeed(discovery, seedKey.value);
  if (!seed.ok) return seed;
  const { facts, shell, listed, self } = seed.value;
  const seedRoute = seedKey.value.route;
  deps.dialog.print(
    '',
    DISCOVERY_MESSAGES.found(
      listed.map(({ name }) => name),
      isListCurrent(facts) ? 'live' : 'disk',
    ),
  );

  const others = await pLimit(MAX_CONCURRENT_HOSTS).map(
    listed.filter((member) => member !== self),
    async (member) => ({ member, label: member.name, routes: await listRoutes(discovery, member, seedRoute, self) }),
  );
  const scans = await discovery.logins.scanAll(others);
  const trusted = await deps.hostKeys.review(scans.flatMap(({ key }) => (key.ok ? [key.value] : [])));

  const found = new Map<ListedMember, DiscoveredMember>([
    [self, { name: self.name, route: seedRoute, shell: ok(shell) }],
  ]);
  for (const { member, routes, key } of scans) {
    const isMember = (own: MemberFacts): boolean => isSameCluster(own, facts) && identifyMember(own, listed) === member;
    const reached = await reachMember(discovery, { key, trusted, routes }, isMember);
    if (!reached.shell.ok) deps.dialog.print(`  ${reached.shell.error.text}`);
    // The cluster address is the only host that comes from the cluster itself.
    const fallback = routes.find(({ hostName }) => hostName === findAddressHost(member)) ?? routes[0] ?? null;
    found.set(member, { name: member.name, route: reached.route ?? fallback, shell: reached.shell });
  }
  return ok(listed.flatMap((member) => found.get(member) ?? []));
}

interface Seed {
  readonly shell: RootShell;
  readonly facts: MemberFacts;
  readonly listed: readonly ListedMember[];
  readonly self: ListedMember;
}

async function scanSeeds({ dialog, logins }: Discovery, seeds: readonly Route[]): Promise<Result<HostKey, Hint>> {
  let firstFailure: Hint | null = null;
  for (const route of seeds) {
    const label = route.destination.host;
    dialog.print(`Connecting to ${label} as ${route.user}`);
    const key = await logins.scan({ label, routes: [route] });
    if (key.ok) return key;
    firstFailure ??= key.error;
  }
  return err(firstFailure ?? DISCOVERY_MESSAGES.noValidHost('any member'));
}

async function inspectSeed(discovery: Discovery, key: HostKey): Promise<Result<Seed, Hint>> {
  const { label } = key;
  const opened = await openAndProbe(discovery, key, await discovery.hostKeys.review([key]));
  if (!opened.ok) return opened;
  const { facts } = opened.value;
  if (facts.install === 'absent') {
    return err({
      text: `Neither LXD nor Incus is installed on ${label}.`,
      next: 'Name a member of the cluster: lockstep init USER@MEMBER',
    });
  }
  if (facts.install === 'not-a-snap') {
    return err({
      text: `${getPackaging(facts).product} on ${label} is not installed from a package that Lockstep knows.`,
      next: "Lockstep supports only the LXD snap and Debian's and Zabbly's packages.",
    });
  }
  if (facts.clustered === false) {
    return err({
      text: `The server on ${label} is not part of a cluster.`,
      next: 'Name a member of the cluster: lockstep init USER@MEMBER',
    });
  }
  const listed = listMembers(facts);
  if (listed.length > MAX_MEMBERS) {
    return err({
      text: `${label} lists ${listed.length} members, and "init" sets up at most ${MAX_MEMBERS}.`,
      next: 'Write clusters.yaml yourself and use lockstep member-setup (see docs/members.md).',
    });
  }
  const self = identifyMember(facts, listed);
  if (self !== null) return ok({ ...opened.value, listed, self });
  return err(
    DISCOVERY_MESSAGES.noMemberList(
      label,
      facts.failedParts.map(({ part, text }) => `${part}: ${text}`),
    ),
  );
}

function listRoutes(
  { ssh, configured }: Discovery,
  member: ListedMember,
  seed: Route,
  self: ListedMember,
): Promise<readonly Route[]> {
  const entry = configured?.members.find(({ name }) => name === member.name);
  return listCandidateRoutes(ssh, seed, {
    configured:
      entry === undefined ? null : { host: entry.host, port: entry.inheritsPort === true ? null : entry.port },
    names: listHostNames(member, { name: self.name, host: seed.destination.host }),
    address: findAddressHost(member),
  });
}

async function openAndProbe(
  discovery: Discovery,
  key: HostKey,
  trusted: readonly HostKey[],
): Promise<Result<Pick<Seed, 'shell' | 'facts'>, Hint>> {
  const shell = await discovery.logins.open(key, trusted);
  if (!shell.ok) return shell;
  const facts = await probeThroughShell(shell.value);
  if (facts.ok) return ok({ shell: shell.value, facts: facts.value });
  return err({ text: `The probe failed on ${key.label}: ${facts.error}`, next: key.route.command });
}

interface Attempt {
  /** The result of scanning `routes`. */
  readonly key: Result<HostKey, Hint>;
  readonly trusted: readonly HostKey[];
  readonly routes: readonly Route[];
}

/** A name or an address can lead to another host, which must not be set up. The remaining routes are then tried. */
async function reachMember(
  discovery: Discovery,
  { key, trusted, routes }: Attempt,
  isMember: (facts: MemberFacts) => boolean,
): Promise<Omit<DiscoveredMember, 'name'>> {
  if (!key.ok) return { route: null, shell: key };
  const { label, route } = key.value;
  const opened = await openAndProbe(discovery, key.value, trusted);
  if (!opened.ok) return { route, shell: opened };
  if (isMember(opened.value.facts)) return { route, shell: ok(opened.value.shell) };
  const remaining = routes.slice(routes.indexOf(route) + 1);
  const next = await discovery.logins.scan({ label, routes: remaining });
  if (!next.ok) return { route: null, shell: err(DISCOVERY_MESSAGES.otherHost(label, route.hostName)) };
  discovery.dialog.print(`  ${DISCOVERY_MESSAGES.otherHost(label, route.hostName).text}`);
  const attempt = { key: next, trusted: await discovery.hostKeys.review([next.value]), routes: remaining };
  return reachMember(discovery, attempt, isMember);
}

/** Runs the probe once through the administrator's root shell. */
export async function probeThroughShell(
  shell: RootShell,
  toScript: (call: MemberCall) => string = buildCallScript,
): Promise<Result<MemberFacts, string>> {
  const clock = createClock();
  const nonce = createIds().token().replaceAll(/\W/g, '').slice(0, 64);
  const sentAt = clock.nowMs();
  const output = await shell(toScript(buildProbeCall({ nonce })));
  if (output.code !== 0) return err(formatSshError(output));
  const frame = parseFrame(output.stdout, nonce);
  if (!frame.ok) return err(frame.error.text);
  const context = { sentAt, receivedAt: clock.nowMs(), releases: releaseTable, patterns: logPatterns };
  return ok(parseMember(frame.value, { ...context, knownBinaries: new Map() }).facts);
}
