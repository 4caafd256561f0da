/** The replies to `whoami` and `version`. */
import type { IdentityData, VersionData } from '../../json/data.ts';
import { ABOUT_CARD } from '../../messages/cards/about.ts';
import { heading, message, nextCommand, note, table, text } from '../build.ts';
import type { Message } from '../message.ts';

export function identityMessage({ principal, name, groups, clusters }: IdentityData): Message {
  const title = ABOUT_CARD.identity(name, principal);
  const rows = clusters.map(({ cluster, roles }) => [cluster, roles.join(', ')]);
  return message(title, 'neutral', [
    heading(title),
    rows.length === 0 ? text(ABOUT_CARD.noRoles(principal)) : table(ABOUT_CARD.columns(), rows),
    ...ABOUT_CARD.describeRoles(clusters.flatMap(({ roles }) => roles)).map((line) => note(line)),
    ...(groups.length === 0 ? [] : [note(ABOUT_CARD.groups(groups))]),
    nextCommand('help'),
  ]);
}

export function versionMessage({ version }: VersionData): Message {
  const title = ABOUT_CARD.version(version);
  return message(title, 'neutral', [heading(title), text(ABOUT_CARD.lxdVersions()), nextCommand('status')]);
}
