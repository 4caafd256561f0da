/**
 * What Lockstep says and advises about database schemas that do not fit the installed version. Changing recorded
 * counts cannot fix these. An upgrade to a newer schema cannot be undone, so it is the step only if the database is
 * known to have that schema already. Otherwise it is a choice, after the way back.
 */
import { isLive } from '../../domain/cluster/freshness.ts';
import { isDeclaredDead } from '../../domain/cluster/history.ts';
import { type MemberName, memberNames } from '../../domain/common/ids.ts';
import { findCompatibleRelease } from '../../domain/diagnosis/version-change/version-target.ts';
import type { SchemaParams } from '../../domain/finding/kinds/schema.ts';
import type { ManualStep } from '../../domain/remediation/shell-command.ts';
import {
  buildPart,
  buildStartCommands,
  draftFix,
  draftManual,
  draftRestart,
  draftStart,
  draftSymptom,
  type StepDraft,
  type Subject,
  withTypedCommand,
} from '../shared/step-drafts.ts';
import { runOn } from '../../procedures/shared/manual-commands.ts';
import { inPhase, type PlannerContext } from '../../procedures/shared/planner-context.ts';
import { hasFinding } from '../../procedures/shared/start.ts';
import { findGeneralBlockers } from '../../procedures/upgrade/guards.ts';
import { formatReported, inflect, joinSentences, listTruncated } from '../../text/grammar.ts';
import type { AdviceTable } from '../shared/advice-table.ts';
import { buildRemoval, draftRemoval } from '../shared/membership-steps.ts';

export const SCHEMA_ADVICE: AdviceTable<keyof SchemaParams> = {
  'schema-newer': {
    describe: ({ members, says: { schema } }, pkg) => {
      const names = listTruncated(members);
      const count = members.length;
      return {
        name: `${schema === null ? 'The database schema' : `Database schema ${schema}`} is too new for ${pkg.product} on ${names}`,
        cause:
          `A newer ${pkg.product} has migrated the cluster database to this schema, and the migration cannot be undone. ` +
          `${pkg.product} refuses to start on a schema that it does not support, so ${names} will fail on ${inflect(count, 'its', 'their')} next restart, if ${inflect(count, 'it is', 'they are')} not failing already. ` +
          `Changing the recorded versions would not help and could damage the database. ` +
          `The only fix is to upgrade every member to the ${pkg.product} version that created this schema, or a newer one.`,
      };
    },
    steps: draftUpgrade,
  },
  'local-schema-newer': {
    describe: ({ members }, pkg) => ({
      name: `The local database on ${listTruncated(members)} is too new for ${pkg.product}`,
      cause:
        `A newer ${pkg.product} has migrated the local database on ${listTruncated(members)}, which each member keeps in addition to the cluster database. ` +
        `The installed ${pkg.product} refuses to open it on every start. ` +
        `The nodes table is not involved, so changing it would not help. ${pkg.product} saved the file as local.db.bak before it migrated it.`,
    }),
    steps: draftLocalRollback,
  },
  'schema-inconsistent': {
    describe: ({ members }, pkg) => ({
      name: `Mixed ${pkg.hasSnapd ? 'snap tracks' : 'release series'}`,
      details: `schema and API extension count conflict on ${listTruncated(members)}`,
      cause:
        `One member has the newer database schema while another has more API extensions, which happens when members are on different tracks, such as 5.0 and 5.4. ` +
        `No ${pkg.product} release can tell which member is ahead in this state, so it refuses to start. ` +
        `${listTruncated(members)} will fail on restart. Editing the database cannot fix this: all members must be upgraded to the same version on the same track.`,
    }),
    steps: draftTrackAlignment,
  },
  'row-ahead': {
    describe: ({ says: { names, schema, databaseSchema } }, pkg) => {
      const owners = listTruncated(names.map(formatReported));
      return {
        name: `${owners} ${inflect(names.length, 'is', 'are')} recorded with the newer schema ${schema}`,
        details: 'no other member may restart',
        cause: joinSentences(
          `A newer ${pkg.product} has run on ${owners} and written its version to the nodes table.`,
          databaseSchema === null
            ? `The database's current schema could not be read, so it is unknown whether it was migrated. That happens only once all members have run the newer version.`
            : `The cluster database still has schema ${databaseSchema} and was not migrated.`,
          `Any other member that restarts finds that row and does not come online. The row is corrected when its member starts with the others' version.`,
        ),
      };
    },
    steps: draftRowCorrection,
  },
};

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
  const why = context.pkg.hasSnapd
    ? 'does not change a snap that cannot open the database'
    : 'is blocked by another problem';
  const byHand = `${text}. Do that by hand, because Lockstep's upgrade command ${why}`;
  if (to === null) return draftManual('change-version', members, byHand);
  const draft = draftManual('change-version', members, `${byHand}. To check a version first, run`);
  return withTypedCommand(context, draft, 'check', { to });
}

function hasNewerPackage({ input }: PlannerContext): boolean {
  return input.diagnosis.findings.some(
    (one) => one.kind === 'package-upgrade-unfinished' && one.says.isMigrated === true,
  );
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
