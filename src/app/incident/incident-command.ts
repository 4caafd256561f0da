/** `incident <act> …`: from typed words to the use case. */
import { assertNever } from '../../domain/common/assert-never.ts';
import type { ClusterConfig } from '../../domain/observation/cluster.ts';
import { INCIDENT_CHANGES, type IncidentChange } from '../../domain/incident/incident-machine.ts';
import type { IncidentSeverity, IncidentState } from '../../domain/incident/incident.ts';
import { describePerson } from '../../domain/policy/person.ts';
import {
  noteExample,
  noteNeedsWords,
  openNeedsClusterWords,
  takesClusterWords,
} from '../../messages/answers/incidents.ts';
import { somethingWrongTitle } from '../../messages/incidents/opening.ts';
import { answerProblem } from '../context/answer.ts';
import { visibleClusters } from '../context/authorise.ts';
import type { Call } from '../context/command-context.ts';
import { chooseIncidentWithWords, clusterOfChannel, type IncidentAndWords } from './incident-choice.ts';
import { afterLead, isIdPrefix, readName, withoutMarks, wordsBehind } from '../parser/name-word.ts';
import { isDashAlone } from '../parser/option-word.ts';
import { changeIncident, listIncidents, noteOn, openIncident } from './incidents.ts';
import { bare } from '../../domain/common/rich-text.ts';

export interface IncidentLine {
  readonly act: 'open' | 'ack' | 'mitigate' | 'resolve' | 'reopen' | 'lead' | 'note' | 'list';
  readonly incident: string | null;
  readonly cluster: ClusterConfig | null;
  readonly text: string | null;
  readonly severity: IncidentSeverity | null;
  readonly ago: number | null;
  readonly corrects: number | null;
}

export async function handleIncident(call: Call, line: IncidentLine): Promise<void> {
  const unused = line.act === 'open' || line.act === 'list' ? line.incident : null;
  if (unused !== null || (line.act === 'list' && line.text !== null)) {
    return answerProblem(call, {
      code: 'bad-argument',
      text: takesClusterWords(line.act, unused ?? line.text ?? ''),
      next: bare(unused === null ? 'incident list' : `timeline ${unused}`),
    });
  }
  switch (line.act) {
    case 'open':
      return open(call, line);
    case 'list':
      return listIncidents(call, line.cluster?.name ?? null);
    case 'note':
      return note(call, line);
    case 'ack':
      return change(call, line, (why) => ({ kind: 'acknowledge', why }));
    case 'mitigate':
      return change(call, line, (why) => ({ kind: 'mitigate', why }));
    case 'resolve':
      return change(call, line, (summary) => ({ kind: 'resolve', summary }));
    case 'reopen':
      return change(call, line, (why) => ({ kind: 'reopen', why }));
    case 'lead':
      return change(call, line, (who) => ({ kind: 'lead', who: who ?? describePerson(call.person) }));
    default:
      return assertNever(line.act);
  }
}

async function open(call: Call, line: IncidentLine): Promise<void> {
  const visible = visibleClusters(call.person, call.deps.clusters);
  const named = line.cluster === null ? clusterInTitle(visible, line.text ?? '') : null;
  const cluster =
    line.cluster ??
    named?.cluster ??
    clusterOfChannel(call, visible) ??
    (visible.length === 1 ? visible[0] : undefined);
  if (cluster === undefined) {
    return answerProblem(call, {
      code: 'missing-argument',
      text: openNeedsClusterWords(),
      next: bare(`incident open ${visible[0]?.name ?? '<cluster>'} ${line.text ?? '<title>'}`),
    });
  }
  const title = (named === null ? line.text : named.title) ?? somethingWrongTitle(cluster.name);
  await openIncident(call, cluster, { title, severity: line.severity ?? 'major', origin: 'person' });
}

/**
 * `"prod: no answer"`, `"prod is slow"` and `on prod: no answer` are about prod, wherever they are typed. What only leads to the name is
 * no part of the title; a sentence stays whole.
 */
function clusterInTitle(
  clusters: readonly ClusterConfig[],
  text: string,
): { readonly cluster: ClusterConfig; readonly title: string | null } | null {
  const { text: words } = afterLead(text);
  const [first = '', second = ''] = words.split(/\s+/, 2);
  const read = readName(
    clusters.map(({ name }) => name),
    first,
  );
  const cluster = clusters.find(({ name }) => name === read?.name);
  if (read === null || cluster === undefined) return null;
  const isAddress = /[:,\uff1a]/.test(first) || isDashAlone(second) || words === first;
  return { cluster, title: isAddress ? wordsBehind(words, read.taken) : text };
}

async function change(call: Call, line: IncidentLine, make: (text: string | null) => IncidentChange): Promise<void> {
  const { kind } = make(null);
  const found = await find(call, line, kind === 'reopen' ? ['resolved'] : INCIDENT_CHANGES[kind]);
  if (found !== null) await changeIncident(call, found.incident, make(found.words));
}

async function note(call: Call, line: IncidentLine): Promise<void> {
  const found = await find(call, line, ['open', 'acknowledged', 'mitigated']);
  if (found === null) return;
  if (found.words === null) {
    return answerProblem(call, {
      code: 'missing-argument',
      text: noteNeedsWords(),
      next: bare(noteExample(found.incident.id)),
    });
  }
  await noteOn(call, found.incident, { text: found.words, agoMs: line.ago, corrects: line.corrects });
}

/** Null when the person was told why there is none. */
async function find(call: Call, line: IncidentLine, fits: readonly IncidentState[]): Promise<IncidentAndWords | null> {
  const { id, words } = line.act === 'ack' ? idAlone(line) : { id: line.incident, words: line.text };
  const question = { id, cluster: line.cluster?.name ?? null, fits, command: `incident ${line.act}` };
  const chosen = await chooseIncidentWithWords(call, question, words);
  if (chosen.ok) return chosen.value;
  await call.tell(chosen.error);
  return null;
}

/** Where no words are needed, one word alone can also be the beginning of an id without a digit. */
function idAlone({ incident, text }: IncidentLine): { readonly id: string | null; readonly words: string | null } {
  const word = withoutMarks(text ?? '').toLowerCase();
  return incident === null && isIdPrefix('incident', word) ? { id: word, words: null } : { id: incident, words: text };
}
