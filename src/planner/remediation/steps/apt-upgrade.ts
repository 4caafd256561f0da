/** The step that finishes an upgrade with apt: Lockstep's `upgrade` if it is possible, and the same work by hand. */
import { memberNames } from '../../../domain/common/ids.ts';
import { isReplacedByOtherRelease } from '../../../domain/diagnosis/facts/installed-binary.ts';
import { buildNextCommand } from '../../../domain/finding/remediation.ts';
import { buildRequest } from '../../../domain/message-params/operations.ts';
import type { ShellCommand } from '../../../domain/message-params/shell-command.ts';
import { getPlatform, getUpstreamVersion } from '../../../domain/observation/package-version.ts';
import { listInstalledPackages } from '../../../domain/observation/packaging.ts';
import { runOn } from '../../../procedures/shared/manual-commands.ts';
import type { PlannerContext, ReachedMember } from '../../../procedures/shared/planner-context.ts';
import { findGeneralBlockers } from '../../../procedures/upgrade/guards.ts';
import { listTruncated } from '../../../text/grammar.ts';
import { buildPart, draftFix, draftManual, type StepDraft, type Subject } from '../step-drafts.ts';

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
  const commands = reached
    .filter(({ member }) => members.includes(member))
    .flatMap((one) => runOn([one.member], buildCompletion(one)));
  return draftFix('change-version', members, `If apt is no longer running on ${names}, finish its work`, commands);
}

/** The members that are upgraded would wait for one that still runs its old daemon, so it is completed with them. */
function draftCatchUp({ members, product, says }: Unfinished, { reached }: PlannerContext): StepDraft {
  const { version, dumpOn, unconfigured } = says;
  const due = reached.filter(({ member, facts }) => members.includes(member) || isReplacedByOtherRelease(facts));
  const dueNames = memberNames(due);
  const verb = dumpOn === null ? 'Upgrade' : `Save a database dump on ${dumpOn}, and upgrade`;
  const together = due.length > 1 ? ' at the same time, because apt does not return before the last one' : '';
  const later = unconfigured.filter((member) => !dueNames.includes(member));
  const finish = `If apt is no longer running on ${listTruncated(later)}, finish its work afterward`;
  return {
    ...draftManual('change-version', dueNames, `${verb} ${product} on ${listTruncated(dueNames)}${together}`),
    commands: [
      ...runOn(dumpOn === null ? [] : [dumpOn], { of: 'dump' }),
      ...runOn(memberNames(due.filter(mayHaveWaitingApt)), { of: 'release-apt' }),
      ...due.flatMap((one) =>
        runOn([one.member], members.includes(one.member) ? buildInstallation(one, version) : buildCompletion(one)),
      ),
    ],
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
