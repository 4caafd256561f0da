/**
 * The steps for a schema that a member does not support. An upgrade to a newer schema cannot be undone, so it is the
 * step only if the database is known to have that schema already. Otherwise it is a choice, after the way back.
 */
import { isLive } from '../../../domain/cluster/freshness.ts';
import { isDeclaredDead } from '../../../domain/cluster/history.ts';
import { type MemberName, memberNames } from '../../../domain/common/ids.ts';
import { findCompatibleRelease } from '../../../domain/diagnosis/version-change/version-target.ts';
import type { FindingKind } from '../../../domain/finding/finding-kinds.ts';
import type { ManualStep } from '../../../domain/remediation/shell-command.ts';
import { runOn } from '../../../procedures/shared/manual-commands.ts';
import { inPhase, type PlannerContext } from '../../../procedures/shared/planner-context.ts';
import { hasFinding } from '../../../procedures/shared/start.ts';
import { findGeneralBlockers } from '../../../procedures/upgrade/guards.ts';
import { inflect, listTruncated, lowercaseFirst } from '../../../text/grammar.ts';
import {
  buildPart,
  buildStartCommands,
  draftFix,
  draftManual,
  draftRestart,
  draftStart,
  draftSymptom,
  type StepDraft,
  type StepRules,
  type Subject,
  withTypedCommand,
} from '../step-drafts.ts';
import { buildRemoval, draftRemoval } from './membership.ts';

export const SCHEMA_STEPS = {
  'schema-newer': draftUpgrade,
  'row-ahead': draftRowCorrection,
  'schema-inconsistent': draftTrackAlignment,
  'local-schema-newer': draftLocalRollback,
} satisfies Partial<StepRules<FindingKind>>;

function hasNewerPackage({ input }: PlannerContext): boolean {
  return input.diagnosis.findings.some(
    (one) => one.kind === 'package-upgrade-unfinished' && one.says.isMigrated === true,
  );
}

function draftUpgrade({ members, says }: Subject<'schema-newer'>, context: PlannerContext): StepDraft {
  const text = 'Upgrade all members to a version that supports the schema';
  if (hasNewerPackage(context)) return draftSymptom(members, text);
  const to = says.schema === null ? null : findCompatibleRelease(context, 'schema', says.schema);
  if (findGeneralBlockers(context).length === 0)
    return withTypedCommand(
      context,
      draftManual('change-version', members, text),
      'upgrade',
      to === null ? {} : { to },
    );
  if (to === null) return draftManual('change-version', members, text);
  const draft = draftManual('change-version', members, `${text}. To check a version first, run`);
  return withTypedCommand(context, draft, 'check', { to });
}

/** Puts the way back before a step that finishes an upgrade, if that would migrate the database. */
export function withWayBack({ reached, rows }: PlannerContext, text: string): string {
  const schemas = reached.flatMap(({ installed }) => installed?.schema ?? []);
  const newest = Math.max(...schemas);
  if (newest === Math.min(...schemas) || newest <= (rows?.databaseSchema ?? 0)) return text;
  const ahead = listTruncated(memberNames(reached.filter(({ installed }) => installed?.schema === newest)));
  return `If the upgrade of ${ahead} was a mistake, go back to the previous version there. Otherwise ${lowercaseFirst(text)}, which migrates the database and cannot be undone`;
}

function buildUpgradeChoice(release: string | null): ManualStep {
  return buildPart(
    `Only to move the whole cluster, upgrade all members to ${release ?? 'the newer version'}, which migrates the database and cannot be undone`,
    [],
  );
}

/** A member writes its own row whenever it starts. */
function draftRowCorrection({ members, says }: Subject<'row-ahead'>, context: PlannerContext): StepDraft {
  const owners = context.members.filter(({ member }) => members.includes(member));
  const dead = memberNames(owners.filter(isDeclaredDead));
  if (dead.length > 0) return draftRemoval(dead);
  const unreachable = memberNames(owners.filter(({ reachable }) => !reachable));
  if (unreachable.length > 0) {
    const text = `Bring ${listTruncated(unreachable)} back, so that ${inflect(unreachable.length, 'it', 'they')} can be rolled back, and restart no other member until then`;
    return {
      ...draftManual('reach-host', unreachable, text),
      choices: [buildUpgradeChoice(findCompatibleRelease(context, 'schema', says.schema))],
      operations: [buildRemoval(unreachable)],
      isPreferred: true,
    };
  }
  const listInPhase = (phase: 'stopped' | 'serving'): readonly MemberName[] =>
    memberNames(inPhase(context, phase)).filter(
      (member) => members.includes(member) && !hasFinding(context, member, 'local-schema-newer'),
    );
  if (listInPhase('stopped').length > 0) return draftStart(context, listInPhase('stopped'));
  if (listInPhase('serving').length > 0) return draftRestart(context, listInPhase('serving'));
  return draftSymptom(members, "Get that member to start with the others' version, and restart no other until then");
}

function draftTrackAlignment({ members }: Subject<'schema-inconsistent'>, context: PlannerContext): StepDraft {
  const { rows, reached, input } = context;
  if (input.diagnosis.findings.some(({ kind }) => kind === 'row-ahead')) return draftSymptom(members);
  const schema = rows?.databaseSchema ?? null;
  const newer = reached.filter(({ installed }) => schema === null || (installed?.schema ?? Infinity) > schema);
  if (newer.length === 0)
    return draftManual('change-version', members, 'Put all members on the newest installed version');
  const choices = [buildUpgradeChoice(null)];
  if (isLive(rows) && schema !== null && newer.length < reached.length) {
    const text = `Roll ${listTruncated(memberNames(newer))} back to the version of the other members`;
    return { ...draftManual('change-version', memberNames(newer), text), choices };
  }
  const text = 'Find out which members have changed their track, and roll those back';
  return { ...draftManual('change-version', members, text), choices };
}

/** The local database holds only the member's addresses, applied patches and a copy of the raft configuration. */
function draftLocalRollback(
  { members, names, says }: Subject<'local-schema-newer'>,
  context: PlannerContext,
): StepDraft {
  const isMigrated = members.some((member) => hasFinding(context, member, 'schema-newer'));
  if (isMigrated || hasNewerPackage(context)) return draftSymptom(members, `Upgrade ${names} again`);
  const stopped = memberNames(inPhase(context, 'stopped')).filter((member) => members.includes(member));
  const commands = [...runOn(members, { of: 'restore-local-database' }), ...buildStartCommands(context, stopped)];
  const release = says.schema === undefined ? null : findCompatibleRelease(context, 'localSchema', says.schema);
  const otherwise = `If that fails, only ${release === null ? 'a newer version' : `${release} or later`} opens the file. Either remove ${names} and join again, or upgrade all members, which migrates the cluster database and cannot be undone`;
  return {
    ...draftFix(
      'fix-startup-failure',
      members,
      `Restore local.db.bak on ${names}, which keeps the current file`,
      commands,
    ),
    choices: [buildPart(otherwise, [])],
  };
}
