/** Errors and warnings about the clusters, members and users in the configuration file. */
import { quoteForError } from '../../domain/common/quoting.ts';
import type { Hint } from '../../text/hint.ts';

/** A value that must be unique but is shared by two members. */
export type DuplicateMemberField =
  | { readonly of: 'name'; readonly name: string }
  | { readonly of: 'host'; readonly host: string; readonly port: number };

const OPENSSH_FEATURES = { chain: 'a chain of jump hosts', config: 'OpenSSH configuration files' } as const;

export const CLUSTER_CONFIG_ERRORS = {
  similarNames: (first: string, second: string): Hint => ({
    text: `${quoteForError(first)} and ${quoteForError(second)} differ only in case or punctuation, so one person could count as two.`,
    next: `List all accounts of that person under ${quoteForError(first)}, or give a second person a distinct name.`,
  }),
  sharedAccount: (name: string, shared: readonly string[]): Hint => ({
    text: `Everyone with sudo can act as ${shared.join(' or ')}, so it cannot be an account of ${quoteForError(name)}.`,
    next: `Remove it from this entry. To keep its roles, list ${shared.join(' and ')} in the roles themselves.`,
  }),
  name: (name: string): Hint => ({
    text: `${quoteForError(name)} is not a valid cluster name.`,
    next: 'Use at most 63 letters, digits, dots, hyphens and underscores.',
  }),
  unknownFollowed: (name: string, configured: readonly string[]): Hint => ({
    text: `There is no cluster ${quoteForError(name)} to follow.`,
    next: `Use one of: ${configured.join(', ')}.`,
  }),
  upgradeCycle: (chain: readonly string[]): Hint => ({
    text: `No scheduled upgrade could start, because ${chain.join(' follows ')}.`,
    next: 'Remove upgradeAfter from the cluster that is upgraded first.',
  }),
  requiresOpenSsh: (feature: keyof typeof OPENSSH_FEATURES): Hint => ({
    text: `The built-in SSH client does not support ${OPENSSH_FEATURES[feature]}.`,
    next: 'Set ssh.client: openssh.',
  }),
  duplicateMember: (duplicate: DuplicateMemberField, line: number): Hint => ({
    text: `The ${duplicate.of === 'name' ? `name ${duplicate.name}` : `host ${duplicate.host} with port ${duplicate.port}`} is already used on line ${line}.`,
    next: 'Each member needs a unique name and address. Correct one of the two entries.',
  }),
  tooManyMentions: (limit: number, rest: readonly string[]): Hint => ({
    text: `An incident can mention at most ${limit} entries per chat platform. These will not be notified: ${rest.slice(0, limit).join(', ')}${rest.length > limit ? ' and others' : ''}.`,
    next: 'Use a Slack user group or a Discord role instead.',
  }),
  /** `variable` is the environment variable for the token of the channel's platform. */
  noToken: (channel: string, variable: string): Hint => ({
    text: `Nothing will be posted to channel ${channel} because no token is set for its platform.`,
    next: `Set ${variable} in .env or, for the service, in /etc/lockstep. Or remove the channel.`,
  }),
} as const;
