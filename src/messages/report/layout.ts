/** Lays out a report: what a person wrote, the impact, the tables of facts, and the folded part with the exact times. */
import type { Incident } from '../../domain/incident/incident.ts';
import type { ReportSubject } from '../../domain/incident/report-subject.ts';
import type { Run } from '../../domain/run/run.ts';
import { type Block, paragraphs, remark, type Section, section, table } from './blocks.ts';
import { formatActor } from './common.ts';
import { buildEventTable, buildKeyEventTable } from './events.ts';
import { listIncidentImpact, listRunImpact } from './impact.ts';
import { buildExactInstanceTable, buildInstanceTable } from './instances.ts';
import { buildOpenItemTable } from './open-items.ts';
import { buildProblemTable } from './problems.ts';
import { formatDate, formatMinute } from './rounding.ts';
import { buildHostTable, buildPackageTable, buildVersionTable, listRunResults } from './run-changes.ts';
import { buildReportImpact, listReportFacts } from './sections.ts';
import { formatIncidentDateline, formatRunDateline } from './title.ts';
import { buildWriteUp } from './write-up.ts';

export interface ReportLayout {
  /** The line below the title. */
  readonly dateline: string | null;
  readonly draftNotice: string | null;
  /** The chart stands between these two. */
  readonly opening: readonly Section[];
  readonly tables: readonly Section[];
  readonly details: readonly Section[];
}

const DRAFT_NOTICE = 'Draft: nobody has reviewed and saved this report yet.';

export function layOutReport(subject: ReportSubject): ReportLayout {
  const { incident, run } = subject;
  if (incident !== null) return layOutIncident(subject, incident);
  if (run !== null) return layOutRun(subject, run);
  return {
    dateline: null,
    draftNotice: null,
    opening: section('summary', 'Summary', listMilestones(subject)),
    tables: [
      ...section('events', 'Key events', buildKeyEventTable(subject)),
      ...section('open', 'Still open', buildOpenItemTable(subject)),
    ],
    details: buildMemberSection(subject),
  };
}

function layOutIncident(subject: ReportSubject, incident: Incident): ReportLayout {
  const { summary, cause, followUps } = buildWriteUp(subject, incident);
  const saved = incident.writeUp?.saved ?? null;
  const byline =
    saved && `Report saved by ${formatActor(saved.by)} on ${formatDate(saved.at)}, ${formatMinute(saved.at, saved.at)}`;
  const tasks = followUps.map(({ text, owner }) => [text, owner ?? 'No owner']);
  return {
    dateline: formatIncidentDateline(subject, incident) + (byline === null ? '' : ` · ${byline}`),
    draftNotice: saved === null ? DRAFT_NOTICE : null,
    opening: [
      ...section('summary', 'Summary', paragraphs(summary)),
      ...section('cause', 'Cause', paragraphs(cause)),
      ...section('follow-ups', 'Follow-ups', table(['Follow-up', 'Owner'], tasks)),
      ...section('impact', 'Impact', paragraphs(listIncidentImpact(subject).join(' '))),
    ],
    tables: buildFactSections(subject),
    details: [...section('problems', 'Problems', buildProblemTable(subject)), ...buildExactSections(subject)],
  };
}

function layOutRun(subject: ReportSubject, run: Run): ReportLayout {
  return {
    dateline: formatRunDateline(run),
    draftNotice: null,
    opening: [
      ...section(
        'summary',
        'Summary',
        ...listRunResults(run).map(paragraphs),
        buildVersionTable(run),
        buildHostTable(run),
      ),
      ...section('impact', 'Impact', paragraphs(listRunImpact(subject, run).join(' '))),
    ],
    tables: [...buildFactSections(subject), ...section('packages', 'Packages', buildPackageTable(run))],
    details: buildExactSections(subject),
  };
}

function buildFactSections(subject: ReportSubject): readonly Section[] {
  const open = buildOpenItemTable(subject);
  const hasFollowUps = (subject.incident?.writeUp?.followUps.length ?? 0) > 0;
  const none = hasFollowUps ? 'Only the follow-ups above.' : 'Lockstep has recorded nothing that is still open.';
  return [
    ...section('instances', 'Instances', buildInstanceTable(subject)),
    ...section('events', 'Events', buildEventTable(subject)),
    ...section('open', 'Still open', open.length > 0 ? open : remark(none)),
  ];
}

function buildExactSections(subject: ReportSubject): readonly Section[] {
  return [
    ...section('instance-times', 'Instance downtime', buildExactInstanceTable(subject)),
    ...buildMemberSection(subject),
    ...section('milestones', 'Milestones', listMilestones(subject)),
  ];
}

function buildMemberSection(subject: ReportSubject): readonly Section[] {
  const { sentences, members } = buildReportImpact(subject);
  const rows = members.map(({ member, out, states }) => [member, out, states]);
  const list: Block = { kind: 'list', items: sentences };
  return section('downtime', 'Member downtime', [list], table(['Member', 'Downtime', 'State history'], rows));
}

function listMilestones(subject: ReportSubject): readonly Block[] {
  return [{ kind: 'facts', facts: listReportFacts(subject) }];
}
