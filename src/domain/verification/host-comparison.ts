/**
 * Compares a host's instances with how they were before the run changed it. Only what an instance had before is judged,
 * and only if it is still the same instance and still runs. Whether it should run is for the other checks to decide.
 */
import { groupBy } from '../common/group-by.ts';
import type { InstanceReading, RunningReading } from '../observation/instance-reading.ts';
import {
  CAPABILITIES,
  type Capability,
  type HostComparison,
  type InstanceLoss,
  type UnjudgedReason,
} from '../timeline/host-comparison.ts';

/** A stored comparison names only the first few instances of each kind. */
const MAX_NAMES = 10;
const MAX_PORTS = 10;

interface ComparisonInput {
  readonly before: readonly InstanceReading[];
  readonly after: readonly InstanceReading[];
  /** The PID with which an earlier reading has found an instance intact. A different PID means that a user has restarted it. */
  readonly intactPids: ReadonlyMap<string, number>;
}

interface Pair {
  readonly before: RunningReading;
  readonly after: RunningReading;
}

interface Unjudged {
  readonly label: string;
  readonly reason: UnjudgedReason;
}

export interface ComparisonResult {
  readonly comparison: HostComparison;
  /** A later reading could not be better: nothing is lacking, and nothing is unread that was read before. */
  readonly isFinal: boolean;
  /** So few instances could be read that the comparison is no evidence. */
  readonly isMostlyUnread: boolean;
  readonly intactPids: ReadonlyMap<string, number>;
}

export function compareHost({ before, after, intactPids }: ComparisonInput): ComparisonResult {
  const current = new Map(after.map((reading) => [reading.label, reading]));
  const matches = before.map((reading) => matchInstance(reading, current.get(reading.label), intactPids));
  const pairs = matches.filter((match) => 'after' in match);
  const unjudged = matches.flatMap((match) => ('after' in match ? listUnjudged(match) : [match]));
  const losses = pairs.map(findLoss).filter(({ lacks }) => lacks.length > 0);
  const fault = findFault(pairs, losses);
  const unreadCount = matches.filter((match) => 'reason' in match && match.reason === 'unread').length;
  const lacking = new Set(losses.map(({ label }) => label));
  const intact = pairs.filter((pair) => !lacking.has(pair.after.label));
  const isOfFault = ({ lacks }: InstanceLoss): number => Number(fault !== null && lacks.includes(fault.capability));
  return {
    comparison: {
      compared: pairs.length,
      lacking: losses.length,
      losses: losses.toSorted((a, b) => isOfFault(b) - isOfFault(a)).slice(0, MAX_NAMES),
      fault,
      unjudged: summarizeUnjudged(unjudged),
    },
    isFinal: losses.length === 0 && unjudged.every(({ reason }) => reason !== 'unread' && reason !== 'no-peer'),
    isMostlyUnread: unreadCount > pairs.length,
    intactPids: new Map([...intactPids, ...intact.map((pair) => [pair.after.label, pair.after.pid] as const)]),
  };
}

function matchInstance(
  before: InstanceReading,
  after: InstanceReading | undefined,
  intactPids: ComparisonInput['intactPids'],
): Pair | Unjudged {
  const { label } = before;
  if (before.kind === 'unread') return { label, reason: 'unread-before' };
  if (after === undefined) return { label, reason: 'changed' };
  if (after.kind === 'unread') return { label, reason: 'unread' };
  const isRestarted = (intactPids.get(label) ?? after.pid) !== after.pid;
  if (after.identity !== before.identity || isRestarted) return { label, reason: 'changed' };
  // The container has ended while it was being read.
  if (before.ports !== null && after.ports === null) return { label, reason: 'unread' };
  return { before, after };
}

function listUnjudged({ before, after }: Pair): readonly Unjudged[] {
  const reason = findUnjudgedReason({ before, after });
  return reason === null ? [] : [{ label: before.label, reason }];
}

function findUnjudgedReason({ before, after }: Pair): UnjudgedReason | null {
  if (before.isVm) return before.addresses === null ? 'no-agent' : 'virtual-machine';
  if (before.reachesPeer === true) return after.reachesPeer === null ? 'no-peer' : null;
  if (before.addresses?.length === 0) return 'no-address';
  return before.reachesPeer === false ? 'isolated' : 'untested';
}

function findLoss({ before, after }: Pair): InstanceLoss {
  // A lease may give an interface another address than before.
  const addresses = (before.addresses ?? []).filter(
    ({ hwaddr, family }) => !after.addresses?.some((other) => other.hwaddr === hwaddr && other.family === family),
  );
  const ports = (before.ports ?? []).filter((port) => !after.ports?.includes(port));
  const isLacking: Readonly<Record<Capability, boolean>> = {
    IPv4: addresses.some(({ family }) => family === 'IPv4'),
    IPv6: addresses.some(({ family }) => family === 'IPv6'),
    connectivity: before.reachesPeer === true && after.reachesPeer === false,
    ports: ports.length > 0,
  };
  return {
    label: before.label,
    lacks: CAPABILITIES.filter((capability) => isLacking[capability]),
    addresses: groupBy(addresses, ({ family }) => family).flatMap(([first]) => first?.address ?? []),
    ports: ports.slice(0, MAX_PORTS),
  };
}

/**
 * The host is at fault if most of the instances that had something now lack it. A single instance is an odd guest,
 * unless it is the host's only one and lacks what a host provides, which its ports are not.
 */
function findFault(pairs: readonly Pair[], losses: readonly InstanceLoss[]): HostComparison['fault'] {
  for (const capability of CAPABILITIES) {
    const had = pairs.filter(({ before }) => hadCapability(before, capability)).length;
    const lacking = losses.filter(({ lacks }) => lacks.includes(capability)).length;
    const needed = pairs.length === 1 && capability !== 'ports' ? 1 : 2;
    if (lacking >= needed && lacking > had / 2) return { capability, lacking, had };
  }
  return null;
}

function hadCapability({ addresses, reachesPeer, ports }: RunningReading, capability: Capability): boolean {
  if (capability === 'connectivity') return reachesPeer === true;
  if (capability === 'ports') return ports !== null && ports.length > 0;
  return addresses?.some(({ family }) => family === capability) === true;
}

function summarizeUnjudged(unjudged: readonly Unjudged[]): HostComparison['unjudged'] {
  return groupBy(unjudged, ({ reason }) => reason).flatMap((group) => {
    const names = group.slice(0, MAX_NAMES).map(({ label }) => label);
    return group[0] === undefined ? [] : [{ reason: group[0].reason, names, count: group.length }];
  });
}
