/** Parses the channels and the people of a cluster, as they are given in an option or typed at a prompt. Pure. */
import { CLUSTER_CONFIG_ERRORS } from '../../config/messages/clusters.ts';
import { isIndividual, parseDiscordChannel, parsePrincipal, parseSlackChannel } from '../../config/values.ts';
import type { CHATS } from '../../domain/common/person.ts';
import { err, ok, type Result } from '../../domain/common/result.ts';
import { foldName, SHARED_ACCOUNTS } from '../../domain/policy/identity.ts';
import { TEAM_ERRORS } from '../../messages/cli/init-questions.ts';
import type { Hint } from '../../text/hint.ts';
import type { Target } from './target.ts';

export interface Channel {
  readonly platform: (typeof CHATS)[number];
  readonly id: string;
}

/** Someone who becomes an operator and an approver, or only gets more accounts. */
export interface TeamMember {
  /** What the roles list: a name under `people`, or a group. */
  readonly name: string;
  /** Empty for a group, and for a name that `people` already has. */
  readonly accounts: readonly string[];
}

export interface Team {
  readonly channels: readonly Channel[];
  readonly members: readonly TeamMember[];
}

export type TeamTarget = Pick<Target, 'name' | 'configured' | 'knownPeople'>;

const PERSON_NAME = /^\p{L}[\p{L}\p{M}\p{N} .'_-]{0,63}$/u;
/** The digit tells an ID from a name in capitals. */
const SLACK_USER_ID = /^[UW](?=.*\d)[A-Z0-9]{2,}$/;

export function parseTeam(
  typed: { readonly channels: readonly string[]; readonly people: readonly string[] },
  knownNames: readonly string[],
): Result<Team, Hint> {
  const channels = parseEach(typed.channels, parseChannel);
  if (!channels.ok) return channels;
  const members = parseEach(typed.people, (text) => parseTeamMember(text, knownNames));
  return members.ok ? ok({ channels: channels.value, members: members.value }) : members;
}

function parseEach<T>(texts: readonly string[], parse: (text: string) => Result<T, Hint>): Result<readonly T[], Hint> {
  const values: T[] = [];
  for (const text of texts) {
    const parsed = parse(text);
    if (!parsed.ok) return parsed;
    values.push(parsed.value);
  }
  return ok(values);
}

/** Accepts the ID, or the link that the chat copies, which ends with it. */
export function parseChannel(typed: string): Result<Channel, Hint> {
  const id = typed.trim().replace(/^https:\/\/.*\/(?=[^/])|^(?:slack|discord):\s*|\/$/g, '');
  if (parseDiscordChannel(id).ok) return ok({ platform: 'discord', id });
  return parseSlackChannel(id).ok ? ok({ platform: 'slack', id }) : err(TEAM_ERRORS.channel(typed));
}

/** Parses a name that is followed by its accounts, or a group. `knownNames` need no accounts. */
export function parseTeamMember(typed: string, knownNames: readonly string[]): Result<TeamMember, Hint> {
  const words = typed.split(/[\s,=]+/).filter((word) => word !== '');
  const firstAccount = words.findIndex((word) => toPrincipal(word).includes(':'));
  const name = (firstAccount === -1 ? words : words.slice(0, firstAccount)).join(' ');
  const similar = knownNames.find((known) => known !== name && foldName(known) === foldName(name));
  if (similar !== undefined) return err(CLUSTER_CONFIG_ERRORS.similarNames(similar, name));
  if (firstAccount === -1)
    return knownNames.includes(name) ? ok({ name, accounts: [] }) : err(TEAM_ERRORS.noAccount(name));
  const accounts = words.slice(firstAccount).map(toPrincipal);
  const invalid = accounts.find((account) => account === '*' || !parsePrincipal(account).ok);
  if (invalid !== undefined) return err(TEAM_ERRORS.account(invalid));
  // A shared login stands for everyone with sudo, as a group does for its users.
  const group = accounts.find((account) => !isIndividual(account) || SHARED_ACCOUNTS.includes(account));
  if (group !== undefined)
    return words.length === 1 ? ok({ name: group, accounts: [] }) : err(TEAM_ERRORS.group(group));
  return PERSON_NAME.test(name) ? ok({ name, accounts }) : err(TEAM_ERRORS.name(typed));
}

/** Whether a configured cluster knows the person already, so that the accounts are added without any role. */
export function onlyAddsAccounts({ name, accounts }: TeamMember, { configured, knownPeople }: TeamTarget): boolean {
  if (configured === null || accounts.length === 0) return false;
  const { viewers = [], operators, approvers } = configured.roles;
  const listed = [...viewers, ...operators, ...approvers, ...configured.approvals.breakGlass];
  return knownPeople.includes(name) || accounts.some((account) => listed.includes(account));
}

function toPrincipal(word: string): string {
  if (SLACK_USER_ID.test(word)) return `slack:${word}`;
  return /^\d{5,}$/.test(word) ? `discord:${word}` : word;
}
