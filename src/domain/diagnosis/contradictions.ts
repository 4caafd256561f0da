/**
 * Facts that can't all be true, where the contradiction is the trouble: every daemon says that it is ready and the database answers
 * nobody; a daemon goes by a name that its row no longer has; the database counts a node that no row knows.
 */
import { type Finding, findingOf } from '../finding/finding.ts';
import type { MemberName } from '../common/ids.ts';
import type { LogFact } from '../observation/observation.ts';
import { commandTo } from '../finding/remediation.ts';
import { saidIn } from './causes.ts';
import { isRecent, newestOf } from './log.ts';
import { lacksQuorum } from './quorum.ts';
import { memberNow, type ReachedView, type Situation } from './situation.ts';
import { isServing } from './skew.ts';
import { apiEvidence, logEvidence, namesOf, rowEvidence, snapEvidence } from './text.ts';

export function contradictionRules(situation: Situation): readonly Finding[] {
  return [...databaseSilent(situation), ...nameOutdated(situation)];
}

/** Members that serve and whose global database gave no answer to any of them. */
export function databaseIsSilent(situation: Situation): boolean {
  return silentMembers(situation).length > 0;
}

function silentMembers(situation: Situation): readonly ReachedView[] {
  const { rows, reached } = situation;
  // Without a majority nobody can answer, and that is a story of its own.
  if (rows?.source === 'live' || lacksQuorum(situation)) return [];
  const clustered = reached.filter(({ facts }) => facts.clustered !== false);
  // While some still start or fail to, one answer that came too late says nothing: it is looked again.
  const silent = clustered.filter(
    (view) => isServing(view) && view.facts.failedParts.some(({ part }) => part === 'global'),
  );
  return silent.length === clustered.length ? silent : [];
}

const OF_THE_DATABASE: ReadonlySet<string> = new Set(['cli_tx', 'engine_error', 'no_leader', 'trouble']);

/** What SQLite says where the files are the trouble. */
const OF_THE_DISK = /disk I\/O error|malformed|readonly database|disk is full|unable to open database file/;

function databaseSilent(situation: Situation): readonly Finding[] {
  const named = silentMembers(situation);
  if (named.length === 0) return [];
  const lines = named.flatMap((view) => {
    const line = repeatedTrouble(view);
    return line === null ? [] : [{ member: view.member, line }];
  });
  return [
    findingOf(
      {
        kind: 'database-silent',
        members: namesOf(named),
        says: {
          said: lines[0] === undefined ? null : saidIn(lines[0].line),
          isDisk: lines.some(({ line }) => OF_THE_DISK.test(line.text)),
          spares: spareMembers(situation),
        },
      },
      {
        severity: 'critical',
        evidence: [
          ...lines.map(({ member, line }) => logEvidence(member, line)),
          ...named.flatMap((view) =>
            view.facts.failedParts
              .filter(({ part }) => part === 'global')
              .map((part) => snapEvidence(view, { shows: 'part', ...part })),
          ),
        ],
        command: commandTo('status', situation.cluster),
      },
    ),
  ];
}

function spareMembers({ reached }: Situation): readonly MemberName[] {
  const raft = reached.find(({ facts }) => facts.raft !== null)?.facts.raft ?? [];
  const spares = reached.filter(({ facts }) =>
    raft.some((node) => node.role === 'spare' && node.address === facts.clusterAddress),
  );
  return namesOf(spares);
}

/** What it says again and again of its database. */
function repeatedTrouble(view: ReachedView): LogFact | null {
  const now = memberNow(view.observation);
  return newestOf(view.facts.log.filter((line) => OF_THE_DATABASE.has(line.pattern) && isRecent(line, now)));
}

/** After `lxc cluster rename` a daemon keeps its old name until it is started again: its row and its address say who it is. */
export function goesByOldName({ rows }: Situation, view: ReachedView): boolean {
  const { api, clusterAddress } = view.facts;
  const own = rows?.rows.find((row) => row.address === clusterAddress);
  return api !== null && api.serverName !== null && api.serverName !== view.member && own?.name === view.member;
}

function nameOutdated(situation: Situation): readonly Finding[] {
  const named = situation.reached.filter((view) => goesByOldName(situation, view));
  if (named.length === 0) return [];
  return [
    findingOf(
      {
        kind: 'name-outdated',
        members: namesOf(named),
        says: { oldNames: named.map((view) => view.facts.api?.serverName ?? '') },
      },
      {
        severity: 'warning',
        evidence: [
          ...named.map((view) => apiEvidence(view, { shows: 'own-name', name: view.facts.api?.serverName ?? '' })),
          ...rowEvidence(
            situation,
            situation.rows?.rows.filter((row) => named.some((view) => view.member === row.name)) ?? [],
          ),
          ...named.flatMap((view) => {
            const line = newestOf(view.facts.log.filter(({ text }) => text.includes('Missing event connection')));
            return line === null ? [] : [logEvidence(view.member, line)];
          }),
        ],
        command: commandTo('status', situation.cluster),
      },
    ),
  ];
}
