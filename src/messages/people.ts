/** Messages about accounts that Lockstep cannot tell apart, and about the lines under `people` that would help. */
import { declaresDead } from '../domain/common/operation-names.ts';
import type { Platform } from '../domain/common/person.ts';
import { lxdCommand, richText, type RichText } from '../domain/common/rich-text.ts';
import type { Plan } from '../domain/plan/plan.ts';
import type { AccessDenialParams, MissingLink } from '../domain/timeline/access-params.ts';
import { joinSentences, listAll } from '../text/grammar.ts';
import type { Hint } from '../text/hint.ts';

const PLACES: Readonly<Record<Platform, string>> = { console: 'the shell', slack: 'Slack', discord: 'Discord' };
const PLACEHOLDERS: Readonly<Record<Platform, string>> = {
  console: 'console:LOGIN',
  slack: 'slack:MEMBER_ID',
  discord: 'discord:USER_ID',
};

function formatPeopleLine(accounts: readonly string[]): string {
  return `"NAME: [${accounts.join(', ')}]"`;
}

/** Returns the line for the person, with a placeholder for each account that only they know. */
function formatCompletedLine({ accounts, unknown }: MissingLink): string {
  return formatPeopleLine([...accounts, ...unknown.map((platform) => PLACEHOLDERS[platform])]);
}

/** The note on a plan that some of its approvers cannot approve yet. */
export function formatMissingLinkNote(link: MissingLink): string {
  const places = listAll(link.platforms.map((platform) => PLACES[platform]));
  return link.isShared
    ? `Everyone with sudo can act as the requester, so request the run under your own login. For a script's runs, people in clusters.yaml needs ${formatPeopleLine(link.accounts)} and a line for each approver.`
    : `Approvals from ${places} count only once people in clusters.yaml has the accounts that only the requester uses: ${formatCompletedLine(link)}.`;
}

export function formatUnlinkedApproval({
  other,
  account,
  link,
}: Extract<AccessDenialParams, { readonly of: 'unlinked' }>): string {
  const who = other === 'requester' ? 'the requester' : 'an earlier approver';
  const problem = `Lockstep cannot tell you (${account}) from ${who} (${link.accounts.join(', ')})`;
  const twoLines = `${formatPeopleLine(link.accounts)} for them and ${formatPeopleLine([account])} for yourself`;
  const reload = 'run "lockstep config reload"';
  if (link.isShared)
    return `${problem}, because everyone with sudo can use that account. If only a script uses it, add ${twoLines} under people in clusters.yaml, and ${reload}.`;
  return joinSentences(
    `${problem}. Add the accounts that only that person uses under people in clusters.yaml, as ${formatCompletedLine(link)}, and ${reload}.`,
    link.unknown.length === 0 ? null : `If they have no such account, add ${twoLines}.`,
  );
}

export function formatSharedAccountApproval(account: string): string {
  return `Everyone with sudo can act as ${account}, so Lockstep cannot tell who you are. Log in under your own name, and use sudo.`;
}

/** The way out that needs no change to the configuration, and so also works while the chat is down. */
export function formatRequestHereHint(run: string, request: string): RichText {
  return richText`To go on without changing that file, cancel this run with ${lxdCommand(`abort ${run}`)}, have another person request it here with ${lxdCommand(request)}, and approve that.`;
}

/** `allowRequester` does not apply to a plan that gives members up as dead. */
export function formatSharedLoginHint({ strategy }: Pick<Plan, 'strategy'>): string {
  const need = declaresDead(strategy) ? 'a break-glass approval' : 'approvals.allowRequester';
  return `In the shell, a person is their login. A team that shares one login needs ${need}.`;
}

export const IDENTITY_WARNINGS = {
  unlinked: (operators: readonly string[], platforms: readonly Platform[]): Hint => ({
    text: `Approvers in ${listAll(platforms.map((platform) => PLACES[platform]))} cannot approve the requests of ${listAll(operators)}, because Lockstep cannot tell their accounts apart.`,
    next: `List each person's accounts under people, including those such as ${listAll(platforms.map((platform) => PLACEHOLDERS[platform]))}. Or remove those approvers.`,
  }),
  unknownLogins: (principals: readonly string[]): Hint => ({
    text: `This host has no login for ${listAll(principals)}. In the shell, a person is their login, and --as names no one else.`,
    next: 'Give each person a login, and name it in the roles. A team that shares one login needs approvals.allowRequester.',
  }),
} as const;
