/** What is wrong with what a file says of clusters, their members and their people. */
import { quoteForError } from '../../domain/common/quoting.ts';
import type { Hint } from '../hint.ts';

/** What two members have in common that no two may. */
export type DuplicateMemberField =
  | { readonly of: 'name'; readonly name: string }
  | { readonly of: 'host'; readonly host: string; readonly port: number };

export const CLUSTER_CONFIG_ERRORS = {
  none: (): Hint => ({ text: 'There is no cluster.', next: 'Add one, as in deploy/clusters.example.yaml.' }),
  name: (name: string): Hint => ({
    text: `${quoteForError(name)} is not a name for a cluster.`,
    next: 'Use letters, digits, dots, dashes and underscores, 63 characters at most.',
  }),
  noMember: (): Hint => ({
    text: 'A cluster has at least one member.',
    next: 'Add - {name: m1, host: 10.0.0.1}.',
  }),
  shortAddress: (host: string): Hint => ({
    text: `${host} is no whole address: the system fills the gap with zeros before the last number.`,
    next: 'Write all four numbers.',
  }),
  whitespaceInName: (name: string): Hint => ({
    text: `The name ${quoteForError(name)} has a blank in it.`,
    next: 'Compare it with what lxc cluster list shows.',
  }),
  memberName: (name: string): Hint => ({
    text: `${quoteForError(name)} is not the name of a member.`,
    next: 'Write it as lxc cluster list shows it.',
  }),
  duplicateMember: (duplicate: DuplicateMemberField, line: number): Hint => ({
    text: `The ${duplicate.of === 'name' ? `name ${duplicate.name}` : `host ${duplicate.host}, port ${duplicate.port}`} stands on line ${line} already.`,
    next: 'Each member has a name and an address of its own: correct one of the two.',
  }),
  duplicateIdentity: (principal: string, owner: string): Hint => ({
    text: `${principal} belongs to ${JSON.stringify(owner)} already.`,
    next: 'Name each identity once.',
  }),

  wildcardRole: (): Hint => ({
    text: '"*" lets everybody who can write to the bot change this cluster.',
    next: 'Name people, groups or roles instead.',
  }),
  tooManyMentions: (limit: number, rest: readonly string[]): Hint => ({
    text: `An incident mentions at most ${limit} entries per chat platform. Not notified: ${rest.slice(0, limit).join(', ')}${rest.length > limit ? ' and others' : ''}.`,
    next: 'Name a Slack user group or a Discord role instead.',
  }),
  tooFewApprovers: (required: number, named: number): Hint => ({
    text: `${required} approvals are required, but only ${named} approver${named === 1 ? ' is' : 's are'} named.`,
    next: 'Name more people under roles.approvers, or require fewer.',
  }),
  noDay: (): Hint => ({
    text: 'No day is left to change anything.',
    next: 'Write days: [mon, tue], or leave days out.',
  }),
  consoleApprovalsEnabled: (): Hint => ({
    text: 'An approval that is typed on the console counts, and whoever types there may give any name.',
    next: 'Write approvals: {console: false}, since there is a chat.',
  }),
  /** `variable`: what gives that platform its token. */
  noToken: (channel: string, variable: string): Hint => ({
    text: `Nothing will be posted in channel ${channel}: its platform has no token.`,
    next: `Set ${variable} in .env, or remove the channel.`,
  }),
} as const;
