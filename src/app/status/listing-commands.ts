/**
 * Implements `members`, `instances`, `warnings` and `operations`. Each probes the cluster first, which shows the members
 * that can be asked without starting or waiting for a daemon, and those whose part of the answer is unknown.
 */
import pLimit from 'p-limit';
import type { Action, Message } from '../../chat/message.ts';
import {
  fitToChat,
  instancesData,
  instancesMessage,
  membersData,
  membersMessage,
  operationsData,
  operationsMessage,
  warningsData,
  warningsMessage,
  type ListingView,
} from '../../chat/views/listings.ts';
import type { JsonOutput } from '../../json/data.ts';
import { listInstances, type InstanceFilter } from '../../domain/listings/instances.ts';
import { isMemberDown, listMembers } from '../../domain/listings/members.ts';
import { listOperations } from '../../domain/listings/operations.ts';
import type { Listing, ReadFailure, ReadResult, RecordSource } from '../../domain/listings/records.ts';
import { chooseSources, type SourceChoice } from '../../domain/listings/sources.ts';
import { listWarnings } from '../../domain/listings/warnings.ts';
import { LISTING_CARD } from '../../messages/cards/listings.ts';
import type { ReadTarget } from '../../probe/member-reader.ts';
import { buildCommandActions } from '../button-tokens/command-button.ts';
import { selectClusters } from '../context/cluster-lookup.ts';
import type { CommandContext } from '../context/command-context.ts';
import { inspectClusters, type ClusterInspection } from './inspect-cluster.ts';
import { buildTextFile, formatLogsCommand, requireReader } from './logs-command.ts';
import { getPackaging, type Packaging } from '../../domain/observation/packaging.ts';

/** Each read has an SSH connection of its own, and a hundred handshakes at once stall the service. */
const MAX_CONCURRENT_READS = 16;

interface Card {
  readonly message: Message;
  readonly data: JsonOutput;
}

export function showMembers(ctx: CommandContext, name: string | null): Promise<void> {
  return postCards(ctx, name, (inspection, pkg) => {
    const { cluster, observation, diagnosis } = inspection;
    const { rows } = diagnosis;
    const view = {
      cluster: cluster.name,
      at: observation.endedAt,
      source: rows === null ? null : { kind: rows.source, member: rows.member, at: rows.at },
      members: listMembers(observation, diagnosis),
      actions: buildActions(ctx, inspection),
    };
    return Promise.resolve({ message: membersMessage(view, pkg), data: membersData(view) });
  });
}

export function showInstances(ctx: CommandContext, name: string | null, filter: InstanceFilter): Promise<void> {
  const { member, ...options } = filter;
  return postCards(ctx, name, async (inspection, pkg) => {
    const { observation, diagnosis } = inspection;
    const { records, ...base } = await readListing(ctx, inspection, member, (target, source) =>
      requireReader(ctx.deps).instances(target, source),
    );
    const notProbed = listMembers(observation, diagnosis).filter(({ instances }) => instances === null);
    const view = {
      ...base,
      instances: listInstances(observation, records, filter),
      isFiltered: Object.values(options).some((value) => value !== null),
      unknownMembers: selectNames(notProbed, member),
    };
    return { message: instancesMessage(view, pkg), data: instancesData(view, pkg) };
  });
}

export function showWarnings(
  ctx: CommandContext,
  name: string | null,
  { member, all }: { readonly member: string | null; readonly all: boolean },
): Promise<void> {
  return postCards(ctx, name, async (inspection, pkg) => {
    const { records, ...base } = await readListing(ctx, inspection, member, (target, source) =>
      requireReader(ctx.deps).warnings(target, source),
    );
    const unresolved = listWarnings(records, member);
    const warnings = unresolved.filter(({ status }) => all || status === 'new');
    const view = { ...base, warnings, hidden: unresolved.length - warnings.length };
    return { message: warningsMessage(view, pkg), data: warningsData(view, pkg) };
  });
}

/** The API extension with which LXD lists the operations of all projects at once. */
const ALL_PROJECTS_EXTENSION = 'operations_get_query_all_projects';

export function showOperations(ctx: CommandContext, name: string | null, member: string | null): Promise<void> {
  return postCards(ctx, name, async (inspection, pkg) => {
    const { observation, diagnosis } = inspection;
    const choice = chooseSources(observation, diagnosis);
    const hasExtension = observation.members.some(({ facts }) =>
      facts?.api?.extensions.includes(ALL_PROJECTS_EXTENSION),
    );
    const { records, ...base } = await readListing(
      ctx,
      inspection,
      member,
      (target) => requireReader(ctx.deps).operations(target, hasExtension ? 'all-projects' : 'per-project'),
      // A database dump says nothing about what is in progress now.
      choice.source === 'live' ? choice : { ...choice, members: [] },
    );
    const down = base.failure === null ? listMembers(observation, diagnosis).filter(isMemberDown) : [];
    const view = { ...base, ...listOperations(records, member), unknownMembers: selectNames(down, member) };
    return { message: operationsMessage(view, pkg), data: operationsData(view, pkg) };
  });
}

function selectNames(members: readonly { readonly name: string }[], only: string | null): readonly string[] {
  return members.map(({ name }) => name).filter((name) => only === null || name === only);
}

/** Asks the chosen members in turn. If all of them fail, the result has no records and the first member's failure. */
async function readListing<T>(
  ctx: CommandContext,
  inspection: ClusterInspection,
  about: string | null,
  read: (target: ReadTarget, source: RecordSource) => Promise<ReadResult<Listing<T>>>,
  choice: SourceChoice = chooseSources(inspection.observation, inspection.diagnosis),
): Promise<ListingView & { readonly records: readonly T[] }> {
  const { cluster, observation } = inspection;
  const view = {
    cluster: cluster.name,
    member: about,
    at: observation.endedAt,
    actions: buildActions(ctx, inspection),
  };
  const failures: ReadFailure[] = [];
  for (const member of choice.members.flatMap((chosen) => cluster.members.filter(({ name }) => name === chosen))) {
    const result = await read({ cluster, member, signal: ctx.detached }, choice.source);
    if (result.ok) {
      const { records, isTruncated, dumpedAt } = result.value;
      const source = { kind: choice.source, member: member.name, at: choice.source === 'live' ? view.at : dumpedAt };
      return { ...view, source, failure: null, isTruncated, records };
    }
    failures.push(result.error);
  }
  const [failure = { kind: 'no-source', member: null }] = failures;
  return { ...view, source: null, failure, isTruncated: false, records: [] };
}

/** Offers the explanation if anything is wrong, and the log of the first member on which LXD is down. */
function buildActions({ deps }: CommandContext, { cluster, diagnosis }: ClusterInspection): readonly Action[] {
  if (diagnosis.findings.every(({ severity }) => severity === 'info')) {
    return buildCommandActions(deps.tokenKey, [{ label: LISTING_CARD.status(), line: `status ${cluster.name}` }]);
  }
  const down = diagnosis.members.filter(({ reachable, phase }) => reachable && phase !== 'serving').slice(0, 1);
  return buildCommandActions(deps.tokenKey, [
    { label: LISTING_CARD.explain(), line: `explain ${cluster.name}`, style: 'primary' },
    ...down.map(({ member }) => ({ label: LISTING_CARD.logs(member), line: formatLogsCommand(cluster.name, member) })),
  ]);
}

/** Builds the cards of the selected clusters concurrently, and posts them in configuration order. */
async function postCards(
  ctx: CommandContext,
  name: string | null,
  buildCard: (inspection: ClusterInspection, pkg: Packaging) => Promise<Card>,
): Promise<void> {
  const limit = pLimit(MAX_CONCURRENT_READS);
  const pending = inspectClusters(ctx, selectClusters(ctx, name)).map(async (inspecting) => {
    const inspection = await inspecting;
    return { inspection, card: await limit(buildCard, inspection, getPackaging(inspection.diagnosis)) };
  });
  await Promise.allSettled(pending);
  for (const result of pending) {
    const { inspection, card } = await result;
    await postCard(ctx, inspection, card);
  }
}

async function postCard(ctx: CommandContext, inspection: ClusterInspection, { message, data }: Card): Promise<void> {
  const { card, file } = ctx.address.platform === 'console' ? { card: message, file: null } : fitToChat(message);
  if (file === null) {
    await inspection.answer({ message: card, data });
    return;
  }
  // A file cannot be added to the progress card by an edit.
  await inspection.closeProgress();
  await ctx.post({ message: card, data, files: [buildTextFile(`${inspection.cluster.name}-${data.kind}.txt`, file)] });
}
