/** Messages about accounts that Lockstep cannot tell apart, and about the lines under `people` that would help. */
import { declaresDead } from '../domain/common/operation-names.ts';
import { getPlatform, type Platform } from '../domain/common/person.ts';
import { lxdCommand, richText, type RichText } from '../domain/common/rich-text.ts';
import type { Plan } from '../domain/plan/plan.ts';
import type { AccessDenialParams, MissingLink } from '../domain/timeline/access-params.ts';
import { joinSentences, listAll } from '../text/grammar.ts';
import type { Hint } from './hint.ts';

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
function formatCompletedLine({ accounts, platforms }: MissingLink): string {
  const missing = platforms.filter((platform) => !accounts.map(getPlatform).includes(platform));
  return formatPeopleLine([...accounts, ...missing.map((platform) => PLACEHOLDERS[platform])]);
}

/** The note on a plan that some of its approvers cannot approve yet. */
export function formatMissingLinkNote(link: MissingLink): string {
  const places = listAll(link.platforms.map((platform) => PLACES[platform]));
  return link.isShared
    ? `Approvals from ${places} count only once people in clusters.yaml says who uses the shared account: ${formatCompletedLine(link)}. A request under your own login needs no such line.`
    : `Approvals from ${places} count only once people in clusters.yaml has the requester's accounts: ${formatCompletedLine(link)}.`;
}

export function formatUnlinkedApproval({
  other,
  account,
  link,
}: Extract<AccessDenialParams, { readonly of: 'unlinked' }>): string {
  const who = other === 'requester' ? 'the requester' : 'an earlier approver';
  const completed = formatCompletedLine(link);
  const separate = formatPeopleLine(link.accounts);
  return joinSentences(
    `Lockstep cannot tell you (${account}) from ${who} (${link.accounts.join(', ')}).`,
    link.isShared ? 'Everyone with sudo can use that account.' : null,
    `Add that person's accounts under people in clusters.yaml, as ${completed}, and run "lockstep config reload".`,
    completed === separate
      ? null
      : `If they have no such account, add ${separate} for them and ${formatPeopleLine([account])} for yourself.`,
  );
}

export function formatSharedAccountApproval(account: string): string {
  return `Everyone with sudo can act as ${account}, so Lockstep cannot tell who you are. Log in under your own name, and use sudo. If only you use this account, list it with your others under people in clusters.yaml.`;
}

/** The way out that needs no change to the configuration, and so also works while the chat is down. */
export function formatRequestHereHint(run: string, request: string): RichText {
  return richText`Or cancel this run with ${lxdCommand(`abort ${run}`)}, have another person request it here with ${lxdCommand(request)}, and approve that.`;
}

/** `allowRequester` does not apply to a plan that gives members up as dead. */
export function formatSharedLoginHint({ strategy }: Pick<Plan, 'strategy'>): string {
  const need = declaresDead(strategy) ? 'a break-glass approval' : 'approvals.allowRequester';
  return `In the shell, a person is their login. A team that shares one login needs ${need}.`;
}

export const IDENTITY_WARNINGS = {
  unlinked: (operators: readonly string[]): Hint => ({
    text: `Some approvers cannot approve the requests of ${listAll(operators)}, because Lockstep cannot tell their accounts apart.`,
    next: `List each person's accounts under people, as ${formatPeopleLine([PLACEHOLDERS.slack, PLACEHOLDERS.console])}.`,
  }),
  unknownLogins: (principals: readonly string[]): Hint => ({
    text: `This host has no login for ${listAll(principals)}. In the shell, a person is their login, and --as names no one else.`,
    next: 'Give each person a login, and name it in the roles. A team that shares one login needs approvals.allowRequester.',
  }),
} as const;
