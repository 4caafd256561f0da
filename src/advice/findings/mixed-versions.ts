/** What Lockstep says and advises about members that have different versions installed. */
import { assertNever } from '../../domain/common/assert-never.ts';
import { memberNames } from '../../domain/common/ids.ts';
import { isReplacedByOtherRelease } from '../../domain/diagnosis/facts/installed-binary.ts';
import type { FindingData } from '../../domain/finding/finding-kinds.ts';
import type { BuildGroup, MixedVersionsParams } from '../../domain/finding/kinds/mixed-versions.ts';
import { getPlatform, getUpstreamVersion } from '../../domain/observation/package-version.ts';
import { listInstalledPackages, type Packaging } from '../../domain/observation/packaging.ts';
import { listInstalledSeries, SELF_REFRESH_S } from '../../domain/observation/release.ts';
import { buildRequest } from '../../domain/plan/operations/requests.ts';
import { buildNextCommand } from '../../domain/remediation/next-command.ts';
import type { ShellCommand } from '../../domain/remediation/shell-command.ts';
import { draftRecovery } from '../shared/recovery-steps.ts';
import { buildPart, draftFix, draftManual, draftSymptom, type StepDraft, type Subject } from '../shared/step-drafts.ts';
import { findDefaultBlockers, findRecommendedStrategy } from '../../procedures/select-strategy.ts';
import { findClusterTrack, isOffTrack } from '../../procedures/shared/builds.ts';
import { isDevmode, runOn } from '../../procedures/shared/manual-commands.ts';
import { listRowsAhead, type PlannerContext, type ReachedMember } from '../../procedures/shared/planner-context.ts';
import { findGeneralBlockers } from '../../procedures/upgrade/guards.ts';
import {
  formatBuild,
  formatChannels,
  inflect,
  joinSentences,
  listTruncated,
  lowercaseFirst,
} from '../../text/grammar.ts';
import type { AdviceTable } from '../shared/advice-table.ts';
import { SAME_VERSION } from '../shared/phrases.ts';

/** In a larger cluster, a title counts the members of a large group, because their names would not fit on a card. */
const MAX_NAMED_MEMBERS = 5;

/** Maximum number of version groups listed in a title. */
const MAX_GROUPS_SHOWN = 4;

type Unfinished = Subject<'package-upgrade-unfinished'>;

export const MIXED_VERSIONS_ADVICE: AdviceTable<keyof MixedVersionsParams> = {
  'mixed-binaries': {
    describe: ({ members, says }, pkg) => {
      const { groups, lower, lowerWait, higher, recorded, replaced, shortest } = says;
      const count = lower.length;
      const fails = lowerWait ? 'wait without coming online' : 'crash-loop';
      const equalCountsNote =
        replaced.length === 0
          ? `Their API extension counts are equal, but their database schemas differ.`
          : `The running daemons all have the same count, but the counts will differ once ${listTruncated(replaced)} ${inflect(replaced.length, 'restarts', 'restart')} with the installed version.`;
      const newerMembersNote =
        recorded === null
          ? `If a member with the newer version (${listTruncated(higher)}) restarts while the nodes table has a lower count, it will wait for the others.`
          : `The cluster database records ${recorded} API extensions, more than any member has, so ${listTruncated(higher)} cannot start either.`;
      return {
        name: 'Version skew between members',
        details: formatVersionGroups(groups),
        cause: joinSentences(
          `The members have different ${pkg.product} versions, and ${pkg.product} starts only when all members have the same API extension count.`,
          count === 0
            ? equalCountsNote
            : `${listTruncated(lower)} ${inflect(count, 'has', 'have')} an older version and will ${fails} whenever ${inflect(count, 'it starts', 'they start')}.`,
          count === 0 ? null : newerMembersNote,
          `Changing the database would only move the failure to the other members, so the installed versions must match first.`,
          shortest === null
            ? null
            : `The quickest fix is to ${shortest.isForward ? 'upgrade' : 'switch'} ${listTruncated(members)} to ${formatBuild(shortest.build)}, which requires no SQL.`,
        ),
      };
    },
    steps: (finding, context) => draftRecovery(context, finding, SAME_VERSION),
  },
  'same-count-different-version': {
    describe: ({ members, says: { groups, differ, namesDiffer } }, pkg) => ({
      name: differ
        ? 'Members run different releases'
        : `${listTruncated(members)} ${inflect(members.length, 'runs', 'run')} a different build of the same release`,
      details: differ ? formatVersionGroups(groups) : undefined,
      cause: joinSentences(
        pkg.comparesExtensionCount
          ? `${pkg.product} compares API extension counts rather than versions, and these builds have the same count, so ${pkg.product} sees no difference.`
          : `${pkg.product} compares only schema versions when it starts, so it sees no difference.`,
        namesDiffer
          ? `The extensions themselves differ, so a client may find a feature on one member but not on another.`
          : `The members can start and run together.`,
        `The next update of any member could cause real version skew. Running the same build on all members avoids that.`,
      ),
    }),
    steps: draftSameBuild,
  },
  'upgrade-waiting': {
    describe: ({ members, says }, pkg) => {
      const names = listTruncated(members);
      const count = members.length;
      switch (says.of) {
        case 'unfinished': {
          const { behind, refreshing, channels } = says;
          const ahead = formatBuild(says.ahead);
          const others = behind.length === 0 ? 'the other members' : listTruncated(behind);
          const refreshingCount = refreshing.length;
          return {
            name: 'Incomplete upgrade',
            details:
              `${names} ${inflect(count, 'has', 'have')} ${ahead} and ${inflect(count, 'is', 'are')} waiting for ${others}` +
              (refreshingCount === 0
                ? ''
                : `; ${listTruncated(refreshing)} may refresh ${inflect(refreshingCount, 'itself', 'themselves')} within ${SELF_REFRESH_S} s`),
            cause: joinSentences(
              `${names} ${inflect(count, 'was', 'were')} upgraded and cannot come online until all members have the same API extension count.`,
              `Until then ${inflect(count, 'its', 'their')} API hangs, although ${pkg.product} may list ${inflect(count, 'it', 'them')} as online. Instances keep running.`,
              `If ${others} ${inflect(behind.length, 'restarts', 'restart')} on the older version, ${inflect(behind.length, 'it', 'they')} will find the higher recorded count and will not come online either.`,
              refreshingCount === 0
                ? null
                : `If the latest revision in ${formatChannels(channels)} is not the installed one, LXD will refresh ${listTruncated(refreshing)} to it, even with a hold. ` +
                    `If that revision is not ${ahead}, no member will be online afterward.`,
              `Finishing the upgrade on the remaining members fixes this without changing the database.`,
            ),
          };
        }
        case 'astray': {
          const { ahead, others, home, schemas } = says;
          const migrationNote =
            schemas === null
              ? ''
              : ` and migrate the database from schema ${schemas.from ?? '?'} to ${schemas.to ?? '?'}`;
          return {
            name: `Track mismatch on ${names}`,
            details: `${inflect(count, 'it was', 'they were')} moved to ${formatBuild(ahead)}, while ${listTruncated(others)} ${inflect(others.length, 'has', 'have')} ${formatBuild(home)}`,
            cause:
              `${names} ${inflect(count, 'is', 'are')} on a different track and waiting until all members have the same ${pkg.product} version. ${inflect(count, 'Its', 'Their')} API hangs until then, but instances keep running. ` +
              `Do not move the other members to that version: that would change their track${migrationNote}, which cannot be undone. ` +
              `Roll ${names} back instead. The database has not been migrated, so only the snap has to change.`,
          };
        }
        case 'failing': {
          const { others, areStopped } = says;
          const otherNames = listTruncated(others);
          const otherCount = others.length;
          return {
            name: `${names} ${inflect(count, 'is', 'are')} waiting for ${otherNames} to start`,
            details:
              `${otherNames} ${inflect(otherCount, 'has', 'have')} the same ${pkg.product} version but ` +
              (areStopped
                ? `${inflect(otherCount, 'is', 'are')} stopped`
                : `${inflect(otherCount, 'fails', 'fail')} to start`),
            cause: joinSentences(
              `All members already have the new LXD version, so there is nothing left to refresh.`,
              `A member comes online only after all members have recorded the same version, and ${
                areStopped
                  ? `${otherNames} will do that on ${inflect(otherCount, 'its', 'their')} next start.`
                  : `${otherNames} ${inflect(otherCount, 'fails', 'fail')} before that point for an unrelated reason.`
              }`,
              `Once ${otherNames} ${inflect(otherCount, 'is', 'are')} up, ${names} will come online within a minute.`,
            ),
          };
        }
        default:
          return assertNever(says);
      }
    },
    steps: (finding, context) => {
      const { members, names, product, says } = finding;
      if (says.of === 'failing')
        return draftSymptom(members, `Get ${product} running on ${listTruncated(says.others)}`);
      if (says.of === 'astray')
        return draftRecovery(context, finding, `Roll ${names} back to the version of the other members`);
      const behind = says.behind.length === 0 ? 'the other members' : listTruncated(says.behind);
      return draftRecovery(context, finding, withWayBack(context, `Finish the upgrade on ${behind}`));
    },
  },
  'package-upgrade-unfinished': {
    describe: ({ members, says }, pkg) => {
      const { newer, version, isBlocking, isMigrated, unconfigured } = says;
      const [ahead, behind] = [listTruncated(newer), listTruncated(members)];
      if (newer.length === 0 && unconfigured.length === 0) {
        return {
          name: `${pkg.product} on ${behind} was not restarted after its upgrade`,
          cause: 'All members have the new packages, but the upgrade is complete only when every daemon runs them.',
        };
      }
      if (newer.length === 0) {
        return {
          name: `The ${pkg.product} package is only half configured on ${listTruncated(unconfigured)}`,
          cause:
            'apt is still running there, has failed or was interrupted. Until it has finished, no other package can be installed.',
        };
      }
      const newVersion = version === null ? undefined : `the new version is ${version}`;
      if (isMigrated === true) {
        return {
          name: `${pkg.product} on ${behind} is older than on ${ahead}`,
          details: newVersion,
          cause: `The database already has the newer schema, so ${behind} must be upgraded again. An apt pin can cause such a downgrade.`,
        };
      }
      return {
        name: `The upgrade of ${pkg.product} has reached ${ahead}, but not ${behind}`,
        details: newVersion,
        cause: joinSentences(
          describeWaiting(says, pkg),
          unconfigured.length === 0
            ? null
            : `apt on ${listTruncated(unconfigured)} has not finished. If it is still running, it holds its lock and finishes by itself after the last member.`,
          isBlocking
            ? `${pkg.product} itself makes no backup before it migrates the database, and there is no way back afterward.`
            : null,
        ),
      };
    },
    steps: draftUnfinishedUpgrade,
  },
};

/** Lists members by build: `m3 has 5.0.1 (313 API extensions), m1 and m2 have 5.0.2 (318 API extensions)`. */
function formatVersionGroups(groups: readonly BuildGroup[]): string {
  const isLarge = groups.flatMap(({ members }) => members).length > MAX_NAMED_MEMBERS;
  const labels = groups.slice(0, MAX_GROUPS_SHOWN).map(({ members, build, running }) => {
    const names = isLarge && members.length > 2 ? `${members.length} members` : listTruncated(members);
    const runningNote = running === null ? '' : `, still running a build with ${running} API extensions`;
    return `${names} ${inflect(members.length, 'has', 'have')} ${formatBuild(build)}${runningNote}`;
  });
  return groups.length > MAX_GROUPS_SHOWN ? `${labels.join(', ')} and others` : labels.join(', ');
}

/** The difference is harmless, unless it keeps a recovery from being planned. */
function draftSameBuild(
  { members, names, says }: Subject<'same-count-different-version'>,
  context: PlannerContext,
): StepDraft {
  const isObstacle =
    listRowsAhead(context, says.extensions).length > 0 &&
    findRecommendedStrategy(context) === null &&
    findDefaultBlockers(context).some(({ code }) => code === 'mixed-binaries');
  if (!isObstacle) return draftManual('investigate', members, `${SAME_VERSION} when convenient`);
  const outliers = context.reached.filter(({ member }) => members.includes(member));
  const others = context.reached.filter((node) => !outliers.includes(node));
  const commands = outliers.flatMap((node) => {
    const revision = others.find(({ architecture }) => architecture === node.architecture)?.revision ?? null;
    return revision === null ? [] : runOn([node.member], { of: 'refresh', revision, isDevmode: isDevmode([node]) });
  });
  const text = `Put ${names} on the same version as ${listTruncated(memberNames(others))}`;
  const track = findClusterTrack(context);
  const isOneTrack = listInstalledSeries(context.releases, context.reached).length <= 1;
  const staysOnTrack = isOneTrack || (track !== null && !others.some((node) => isOffTrack(context, node, track)));
  const isExact = staysOnTrack && commands.length === members.length;
  const draft = isExact
    ? draftFix('change-version', members, text, commands)
    : draftManual('change-version', members, text);
  return { ...draft, isOptional: false };
}

/** Puts the way back before a step that finishes an upgrade, if that would migrate the database. */
export function withWayBack({ reached, rows }: PlannerContext, text: string): string {
  const schemas = reached.flatMap(({ installed }) => installed?.schema ?? []);
  const newest = Math.max(...schemas);
  if (newest === Math.min(...schemas) || newest <= (rows?.databaseSchema ?? 0)) return text;
  const ahead = listTruncated(memberNames(reached.filter(({ installed }) => installed?.schema === newest)));
  return `If the upgrade of ${ahead} was a mistake, go back to the previous version there. Otherwise ${lowercaseFirst(text)}, which migrates the database and cannot be undone`;
}

function describeWaiting(
  { isBlocking, newer, waiting = newer }: FindingData<'package-upgrade-unfinished'>['says'],
  pkg: Packaging,
): string {
  const listWarning = `Do not go by "${pkg.client} cluster list", which shows the upgraded members as operational and the others as blocked.`;
  if (!isBlocking) return `Both versions have the same database schema, so no member waits for another. ${listWarning}`;
  if (waiting.length === 0)
    return `Once the new ${pkg.product} starts on a member, it waits until all members are upgraded.`;
  return `${pkg.product} on ${listTruncated(waiting)} waits until all members are upgraded, and an older member that restarts now fails to start. Instances keep running. ${listWarning}`;
}

function draftUnfinishedUpgrade(finding: Unfinished, context: PlannerContext): StepDraft {
  const draft = finding.says.newer.length === 0 ? draftCompletion(finding, context) : draftCatchUp(finding, context);
  if (findGeneralBlockers(context).length > 0) return draft;
  const { version } = finding.says;
  const command = buildNextCommand('upgrade', context.input.cluster.name, version === null ? {} : { to: version });
  return { ...draft, lockstep: { role: 'performs', command, request: buildRequest('upgrade') } };
}

/** All members have the same daemon installed. */
function draftCompletion({ members, names }: Unfinished, { reached }: PlannerContext): StepDraft {
  const due = reached.filter(({ member }) => members.includes(member));
  const stuck = memberNames(due.filter(mayHaveWaitingApt));
  const text =
    stuck.length > 0
      ? `Finish the installation on ${names}`
      : `If apt is no longer running on ${names}, finish its work`;
  return draftFix('change-version', members, text, [
    ...runOn(stuck, { of: 'release-apt' }),
    ...due.flatMap((one) => runOn([one.member], buildCompletion(one))),
  ]);
}

/** apt keeps its lock while the package's script waits for a daemon that has failed to start. */
function mayHaveWaitingApt({ facts, phase }: ReachedMember): boolean {
  return facts.package?.isConfigured === false && phase === 'stopped';
}

function buildCompletion(member: ReachedMember): ShellCommand {
  const { pendingVersion, isConfigured } = member.facts.package ?? {};
  if (pendingVersion !== undefined) return buildInstallation(member, pendingVersion);
  return { of: isConfigured === false ? 'configure-packages' : 'reload' };
}

/** The version of a build for another OS release becomes a pattern for all builds of that release. */
function buildInstallation(member: ReachedMember, version: string | null): ShellCommand {
  const packages = listInstalledPackages([member]);
  if (version === null || getPlatform({ ...member, version }) === getPlatform(member))
    return { of: 'apt-install', version, packages };
  return { of: 'apt-install', version: `${getUpstreamVersion(version)}-*`, packages };
}

/** The members that are upgraded would wait for one that still runs its old daemon, so it is completed with them. */
function draftCatchUp({ members, product, says }: Unfinished, context: PlannerContext): StepDraft {
  const { reached } = context;
  const { version, dumpOn, unconfigured } = says;
  const older = reached.filter(({ member }) => members.includes(member));
  const replaced = reached.filter((one) => !older.includes(one) && isReplacedByOtherRelease(one.facts));
  const due = memberNames([...replaced, ...older]);
  const installation = {
    text:
      due.length > 1
        ? 'Start these at the same time, in one terminal per member, because apt may not return before the last member is upgraded'
        : 'Install the new version',
    commands: [
      ...replaced.flatMap((one) => runOn([one.member], buildCompletion(one))),
      ...older.flatMap((one) => runOn([one.member], buildInstallation(one, version))),
    ],
  };
  const byHand = [
    buildPart('Save a database dump', dumpOn === null ? [] : [dumpOn], { of: 'dump' }),
    buildPart('Release an apt that waits for the failed daemon', memberNames(older.filter(mayHaveWaitingApt)), {
      of: 'release-apt',
    }),
    installation,
  ].filter(({ commands }) => commands.length > 0);
  const later = unconfigured.filter((member) => !due.includes(member));
  const finish = `If apt is no longer running on ${listTruncated(later)}, finish its work afterward`;
  const together = due.length > 1 ? ' at the same time' : '';
  return {
    ...draftManual(
      'change-version',
      due,
      withWayBack(context, `Upgrade ${product} on ${listTruncated(due)}${together}`),
    ),
    byHand,
    commands: byHand.flatMap(({ commands }) => commands),
    choices: later.length === 0 ? [] : [buildPart(finish, later, { of: 'configure-packages' })],
  };
}
