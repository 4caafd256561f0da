/**
 * Whether the configuration, the table, and what each host says of itself are about the same members (`inventory-mismatch`,
 * `own-row-missing`). The row of a member carries its cluster address, which may differ from the SSH host: names are compared with
 * names, cluster addresses with cluster addresses. Without a table nothing is compared with it.
 */
import { type Evidence, type Finding, findingOf } from '../finding/finding.ts';
import type { NodeRow } from '../observation/observation.ts';
import type { Misfit } from '../message-params/membership.ts';
import { commandTo } from '../finding/remediation.ts';
import { goesByOldName } from './contradictions.ts';
import { currentFatal, type MemberView, type ReachedView, type Situation } from './situation.ts';
import { apiEvidence, logEvidence, namesOf, rowEvidence, sshEvidence } from './text.ts';

export function inventoryRules(situation: Situation): readonly Finding[] {
  return [...mismatch(situation), ...strangeRaft(situation), ...ownRowMissing(situation)];
}

/** One thing that does not fit, and what shows it. */
interface Shown {
  readonly misfit: Misfit;
  readonly evidence: readonly Evidence[];
}

function mismatch(situation: Situation): readonly Finding[] {
  const misfits = [
    ...sameHost(situation),
    ...sameAddress(situation),
    ...otherNames(situation),
    ...otherAddresses(situation),
    ...missingRows(situation),
    ...strangeRows(situation),
    ...otherCertificates(situation),
  ];
  if (misfits.length === 0) return [];
  const odd = misfits.flatMap(({ misfit }) => (misfit.of === 'unknown-rows' ? [] : misfit.members));
  const named = situation.members.filter(({ member }) => odd.includes(member));
  return [
    findingOf(
      {
        kind: 'inventory-mismatch',
        members: namesOf(named),
        says: { misfits: misfits.map(({ misfit }) => misfit), isOldCopy: situation.rows?.source === 'disk' },
      },
      {
        severity: 'critical',
        evidence: misfits.flatMap(({ evidence }) => evidence),
        command: commandTo('status', situation.cluster),
      },
    ),
  ];
}

function sameHost(situation: Situation): readonly Shown[] {
  const groups = duplicates(
    situation.members,
    (view) => `${view.observation.host.toLowerCase()} ${view.observation.port}`,
  );
  return groups.map((group) => ({
    misfit: { of: 'same-host', members: namesOf(group) },
    evidence: group.map((view) => ({
      member: view.member,
      source: 'ssh' as const,
      at: null,
      says: { shows: 'configured-host', host: view.observation.host, port: view.observation.port },
    })),
  }));
}

/** Two ways to one host: both answers give the same cluster address. */
function sameAddress(situation: Situation): readonly Shown[] {
  const groups = duplicates(situation.reached, (view) => addressKey(view.facts.clusterAddress));
  return groups.map((group) => ({
    misfit: { of: 'same-address', members: namesOf(group) },
    evidence: group.flatMap((view) => ownAddressEvidence(view)),
  }));
}

/** The member's own name: of its daemon, else of its local raft list, against the configured one. */
function otherNames(situation: Situation): readonly Shown[] {
  return situation.reached.flatMap((view) => {
    const own = ownName(view);
    if (own === null || own === view.member || goesByOldName(situation, view)) return [];
    return [
      {
        misfit: { of: 'other-name', members: [view.member] },
        evidence: [apiEvidence(view, { shows: 'other-name', configured: view.member, name: own }), sshEvidence(view)],
      },
    ];
  });
}

function ownName(view: ReachedView): string | null {
  const { api, clusterAddress, raft } = view.facts;
  if (api?.clustered === true && api.serverName !== null && api.serverName !== '') return api.serverName;
  const key = addressKey(clusterAddress);
  const name = key === null ? null : (raft?.find((node) => addressKey(node.address) === key)?.name ?? null);
  return name === '' ? null : name;
}

/** The row of its name has another address than the member itself: swapped, or moved. */
function otherAddresses(situation: Situation): readonly Shown[] {
  return situation.reached.flatMap((view) => {
    const own = addressKey(view.facts.clusterAddress);
    const { row } = view;
    if (own === null || row === null || addressKey(row.address) === own) return [];
    const holder = situation.rows?.rows.find((one) => addressKey(one.address) === own);
    // An address that stands in no row at all is own-row-missing.
    if (holder === undefined) return [];
    return [
      {
        misfit: { of: 'other-address', members: [view.member] },
        evidence: [
          ...ownAddressEvidence(view),
          {
            member: view.member,
            source: 'row' as const,
            at: situation.rows?.at ?? null,
            says: {
              shows: 'row-addresses' as const,
              rows: [row, holder].map(({ name, address }) => ({ name, address })),
            },
          },
        ],
      },
    ];
  });
}

function missingRows(situation: Situation): readonly Shown[] {
  const rows = situation.rows;
  if (rows === null) return [];
  const named = situation.members.filter((view) => view.row === null);
  if (named.length === 0) return [];
  return [
    {
      misfit: { of: 'no-row', members: namesOf(named) },
      evidence: rowEvidence(situation, rows.rows),
    },
  ];
}

function strangeRows(situation: Situation): readonly Shown[] {
  const rows = strangers(situation);
  if (rows.length === 0) return [];
  return [
    {
      misfit: { of: 'unknown-rows', rows: rows.length },
      evidence: rowEvidence(situation, rows),
    },
  ];
}

/** Rows whose name is not configured. A pending one is of a member that is still joining. */
function strangers(situation: Situation): readonly NodeRow[] {
  const configured = new Set<string>(situation.members.map((view) => view.member));
  return (situation.rows?.rows ?? []).filter((row) => row.state !== 'pending' && !configured.has(row.name));
}

/** A raft node without a row still counts: compared on the member whose live table was read, others may lag behind. */
function strangeRaft(situation: Situation): readonly Finding[] {
  const rows = situation.rows;
  const reader = situation.reached.find((view) => view.member === rows?.member);
  if (rows === null || rows.source !== 'live' || reader === undefined) return [];
  const known = new Set(rows.rows.map((row) => addressKey(row.address)));
  const ghosts = (reader.facts.raft ?? []).filter((node) => !known.has(addressKey(node.address)));
  if (ghosts.length === 0) return [];
  const hasVote = ghosts.some(({ role }) => role === 'voter');
  return [
    findingOf(
      {
        kind: 'raft-node-left-over',
        members: [reader.member],
        says: { addresses: ghosts.map(({ address }) => address), hasVote },
      },
      {
        severity: hasVote ? 'critical' : 'warning',
        evidence: ghosts.map((node) => ({
          member: reader.member,
          source: 'row' as const,
          at: rows.at,
          says: { shows: 'raft-node', id: node.id, address: node.address, role: node.role },
        })),
        command: commandTo('status', situation.cluster),
      },
    ),
  ];
}

/** Every member of a cluster has the cluster's own certificate: another one belongs to another cluster, whatever names and addresses say. */
function otherCertificates(situation: Situation): readonly Shown[] {
  const holders = situation.reached.filter((view) => view.facts.clusterCertificate !== null);
  const groups = [...new Set(holders.map((view) => view.facts.clusterCertificate))].map((one) =>
    holders.filter((view) => view.facts.clusterCertificate === one),
  );
  if (groups.length < 2) return [];
  const most = Math.max(...groups.map((group) => group.length));
  const largest = groups.filter((group) => group.length === most);
  const odd = largest.length > 1 ? holders : groups.filter((group) => group !== largest[0]).flat();
  return [
    {
      misfit: { of: odd.length === holders.length ? 'certificates' : 'other-certificate', members: namesOf(odd) },
      evidence: holders.map((view) =>
        apiEvidence(view, { shows: 'certificate', hash: view.facts.clusterCertificate ?? '' }),
      ),
    },
  ];
}

/** `UPDATE nodes … WHERE address = own` would touch no row: the daemon can't start, whatever the versions are. */
function ownRowMissing(situation: Situation): readonly Finding[] {
  const named = situation.reached.filter((view) => failsOnAddress(view) || addressNowhere(situation, view));
  if (named.length === 0) return [];
  return [
    findingOf(
      { kind: 'own-row-missing', members: namesOf(named), says: {} },
      {
        severity: 'critical',
        evidence: named.flatMap((view) => [...ownAddressEvidence(view), ...addressFailure(view)]),
        command: commandTo('explain', situation.cluster),
      },
    ),
  ];
}

function failsOnAddress(view: ReachedView): boolean {
  return currentFatal(view)?.pattern === 'address_mismatch';
}

function addressFailure(view: ReachedView): readonly Evidence[] {
  const line = currentFatal(view);
  return line !== null && failsOnAddress(view) ? [logEvidence(view.member, line)] : [];
}

function addressNowhere(situation: Situation, view: ReachedView): boolean {
  const own = addressKey(view.facts.clusterAddress);
  const { rows } = situation;
  if (own === null || rows === null || rows.source !== 'live' || view.facts.clustered === false) return false;
  return rows.rows.every((row) => addressKey(row.address) !== own);
}

function ownAddressEvidence(view: ReachedView): readonly Evidence[] {
  const address = view.facts.clusterAddress;
  return address === null ? [] : [apiEvidence(view, { shows: 'own-address', address })];
}

/** LXD's default port is added where none is given; null for none at all. */
function addressKey(address: string | null): string | null {
  if (address === null || address === '') return null;
  const text = address.toLowerCase();
  return /(?:^[^:]+|\]):\d+$/.test(text) ? text : `${text}:8443`;
}

function duplicates<View extends MemberView>(
  views: readonly View[],
  key: (view: View) => string | null,
): readonly (readonly View[])[] {
  const keys = [...new Set(views.map(key))].filter((one) => one !== null);
  return keys.map((one) => views.filter((view) => key(view) === one)).filter((group) => group.length > 1);
}
