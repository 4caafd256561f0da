/** The step that finishes an upgrade with apt: Lockstep's `upgrade` if it is possible, and the same work by hand. */
import { memberNames } from '../../../domain/common/ids.ts';
import { isReplacedByOtherRelease } from '../../../domain/diagnosis/facts/installed-binary.ts';
import { buildNextCommand } from '../../../domain/remediation/next-command.ts';
import { buildRequest } from '../../../domain/plan/operations/requests.ts';
import type { ShellCommand } from '../../../domain/remediation/shell-command.ts';
import { getPlatform, getUpstreamVersion } from '../../../domain/observation/package-version.ts';
import { listInstalledPackages } from '../../../domain/observation/packaging.ts';
import { runOn } from '../../../procedures/shared/manual-commands.ts';
import type { PlannerContext, ReachedMember } from '../../../procedures/shared/planner-context.ts';
import { findGeneralBlockers } from '../../../procedures/upgrade/guards.ts';
import { listTruncated } from '../../../text/grammar.ts';
import { buildPart, draftFix, draftManual, type StepDraft, type Subject } from '../step-drafts.ts';
import { withWayBack } from './schema.ts';

type Unfinished = Subject<'package-upgrade-unfinished'>;

export function draftUnfinishedUpgrade(finding: Unfinished, context: PlannerContext): StepDraft {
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
