/**
 * What Lockstep says and advises about a cluster database that answers slowly or not at all, although it has a quorum.
 */
import type { DatabaseParams } from '../../domain/finding/kinds/database.ts';
import { buildPart, draftManual, draftRestart } from '../shared/step-drafts.ts';
import { inflect, joinSentences, listTruncated, quoteOutput } from '../../text/grammar.ts';
import type { AdviceTable } from '../shared/advice-table.ts';
import { deferRestart } from '../shared/restarts.ts';

export const DATABASE_ADVICE: AdviceTable<keyof DatabaseParams> = {
  'database-silent': {
    describe: ({ members, says: { said, full } }, pkg) => ({
      name: `The cluster database is not responding on ${listTruncated(members)}`,
      details: said === null ? undefined : quoteOutput(said),
      cause:
        `${pkg.product} on ${listTruncated(members)} reports that it is ready, but queries to the cluster database get no response. ` +
        `Almost every ${pkg.client} command hangs or fails and nothing can be changed, but instances keep running. ` +
        `${full.length > 0 ? `The full disk on ${listTruncated(full)} is the likely cause.` : 'The daemons are either stuck on a dead database connection or have no leader.'} This is not version skew.`,
    }),
    steps: ({ members, product, says: { isDisk, spares } }, context) => {
      const restart = draftRestart(context, members);
      const otherwise =
        spares.length === 0
          ? buildPart('If a daemon does not exit, end it', members, { of: 'kill' })
          : buildPart(
              `If that does not help, stop ${product} on all members, move database/global aside on the members without a database role (${listTruncated(spares)}), and start them all`,
              [],
            );
      const text = `${isDisk ? "Check every member's disk first. " : ''}${restart.text}`;
      return deferRestart(context, members) ?? { ...restart, text, choices: [otherwise], maySettle: !isDisk };
    },
  },
  'member-unresponsive': {
    describe: ({ members, says: { request, responsive, diskError, lost } }, pkg) => {
      const names = listTruncated(members);
      if (request === 'leader') {
        return {
          name: `${pkg.product} on ${names} cannot find the database leader`,
          cause:
            `${pkg.product} on ${names} has been looking for the leader for more than 5 min, while ${listTruncated(responsive)} can reach it. ` +
            `No connection error is known, so the daemon is probably stuck, or its list of members is outdated. Instances keep running.`,
        };
      }
      if (lost !== undefined) {
        return {
          name: `${names} ${inflect(members.length, 'is', 'are')} reconnecting to the database after the loss of ${listTruncated(lost)}`,
          cause: `A daemon waits on its connection to a lost leader until that times out, which usually takes less than a minute. Until then, commands hang on ${names}. Instances keep running.`,
        };
      }
      return {
        name: `The ${request === 'api' ? `${pkg.product} API` : 'database connection'} on ${names} does not respond`,
        details: `${pkg.product} still reports that it is ready`,
        cause: joinSentences(
          `${request === 'api' ? `Commands such as "${pkg.client} cluster list"` : 'All commands that need the cluster database'} hang or fail on ${names}${responsive.length === 0 ? '' : `, while ${listTruncated(responsive)} ${inflect(responsive.length, 'responds', 'respond')}`}.`,
          diskError === null
            ? `The cluster has a leader, so the daemon is probably stuck on a dead connection or overloaded. After a lost leader or a repaired link, that ends within a minute.`
            : `Its log points to the disk: ${quoteOutput(diskError)}.`,
          'Instances keep running.',
        ),
      };
    },
    steps: ({ members, names, says }, context) =>
      says.diskError === null
        ? (deferRestart(context, members) ?? {
            ...draftRestart(context, members),
            maySettle: says.request !== 'leader',
          })
        : draftManual('investigate', members, `Check the disk on ${names}, and fix it before any restart`, 'disk'),
  },
  'database-slow': {
    describe: ({ members }, pkg) => ({
      name: `Database transactions keep timing out on ${listTruncated(members)}`,
      cause:
        `${pkg.product} on ${listTruncated(members)} has logged repeated timeouts of the cluster database in the last 10 min, so some requests are slow or fail. ` +
        `The usual causes are a slow disk on a voter, an overloaded leader, and packet loss between the members.`,
    }),
    steps: ({ members }) =>
      draftManual(
        'investigate',
        members,
        'Check the disk latency and load on the voters, starting with the leader, and the network between them',
        'disk',
      ),
  },
};
