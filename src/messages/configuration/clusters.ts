/** What is wrong with what a file says of clusters, their members and their people. */
import { shown } from '../../domain/common/shown.ts';
import type { Advice } from '../advice.ts';

/** What two members have in common that no two may. */
export type Second =
  | { readonly of: 'name'; readonly name: string }
  | { readonly of: 'host'; readonly host: string; readonly port: number };

export const CLUSTER_FAULTS = {
  none: (): Advice => ({ text: 'There is no cluster.', next: 'Add one, as in deploy/clusters.example.yaml.' }),
  name: (name: string): Advice => ({
    text: `${shown(name)} is not a name for a cluster.`,
    next: 'Use letters, digits, dots, dashes and underscores, 63 characters at most.',
  }),
  noMember: (): Advice => ({
    text: 'A cluster has at least one member.',
    next: 'Add - {name: m1, host: 10.0.0.1}.',
  }),
  shortAddress: (host: string): Advice => ({
    text: `${host} is no whole address: the system fills the gap with zeros before the last number.`,
    next: 'Write all four numbers.',
  }),
  blankInName: (name: string): Advice => ({
    text: `The name ${shown(name)} has a blank in it.`,
    next: 'Compare it with what lxc cluster list shows.',
  }),
  memberName: (name: string): Advice => ({
    text: `${shown(name)} is not the name of a member.`,
    next: 'Write it as lxc cluster list shows it.',
  }),
  secondMember: (second: Second, line: number): Advice => ({
    text: `The ${second.of === 'name' ? `name ${second.name}` : `host ${second.host}, port ${second.port}`} stands on line ${line} already.`,
    next: 'Each member has a name and an address of its own: correct one of the two.',
  }),
  identityTwice: (principal: string, owner: string): Advice => ({
    text: `${principal} belongs to ${JSON.stringify(owner)} already.`,
    next: 'Name each identity once.',
  }),

  everybody: (): Advice => ({
    text: '"*" lets everybody who can write to the bot change this cluster.',
    next: 'Name people, groups or roles instead.',
  }),
  unmentioned: (limit: number, rest: readonly string[]): Advice => ({
    text: `An incident mentions at most ${limit} entries per chat platform. Not notified: ${rest.slice(0, limit).join(', ')}${rest.length > limit ? ' and others' : ''}.`,
    next: 'Name a Slack user group or a Discord role instead.',
  }),
  tooFewApprovers: (required: number, named: number): Advice => ({
    text: `${required} approvals are required, but only ${named} approver${named === 1 ? ' is' : 's are'} named.`,
    next: 'Name more people under roles.approvers, or require fewer.',
  }),
  noDay: (): Advice => ({
    text: 'No day is left to change anything.',
    next: 'Write days: [mon, tue], or leave days out.',
  }),
  asserted: (): Advice => ({
    text: 'An approval that is typed on the console counts, and whoever types there may give any name.',
    next: 'Write approvals: {console: false}, since there is a chat.',
  }),
  /** `variable`: what gives that platform its token. */
  noToken: (channel: string, variable: string): Advice => ({
    text: `Nothing will be posted in channel ${channel}: its platform has no token.`,
    next: `Set ${variable} in .env, or remove the channel.`,
  }),
} as const;
