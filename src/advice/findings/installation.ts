/** What Lockstep says and advises about how LXD or Incus is installed on a host. */
import type { InstallationParams } from '../../domain/finding/kinds/installation.ts';
import { getPackaging } from '../../domain/observation/packaging.ts';
import { draftFix, draftManual, withTypedCommand } from '../shared/step-drafts.ts';
import { runOn } from '../../procedures/shared/manual-commands.ts';
import { inflect, joinSentences, listAll, listTruncated } from '../../text/grammar.ts';
import { formatPackaging } from '../../text/packaging.ts';
import type { AdviceTable } from '../shared/advice-table.ts';
import { buildRemoval, CHECK_HOST } from '../shared/membership-steps.ts';

export const INSTALLATION_ADVICE: AdviceTable<keyof InstallationParams> = {
  'lxd-missing': {
    describe: ({ members }, pkg) => ({
      name: `${pkg.product} is not installed on ${listTruncated(members)}`,
      cause:
        `${listTruncated(members)} ${inflect(members.length, 'is', 'are')} reachable, but neither LXD nor Incus is installed there. ` +
        `Either it was removed, or the configuration points to the wrong host.`,
    }),
    steps: ({ members, says }) =>
      says.isListed
        ? { ...draftManual('fix-membership', members, CHECK_HOST), operations: [buildRemoval(members)] }
        : draftManual('edit-configuration', members, CHECK_HOST),
  },
  'not-a-snap': {
    describe: ({ members }, pkg) => ({
      name: `${pkg.product} on ${listTruncated(members)} is not from a known package`,
      cause:
        `Lockstep knows only the file paths and services of the LXD snap and of Debian's and Zabbly's packages, and this ${pkg.product} was installed another way. ` +
        `Lockstep reports what it can read there but makes no changes.`,
    }),
    steps: ({ members }, context) =>
      withTypedCommand(context, draftManual('investigate', members, 'See what Lockstep could read'), 'explain'),
  },
  'packaging-differs': {
    describe: ({ members, says: { found } }, pkg) => ({
      name:
        new Set(found.map(({ has }) => has.join())).size > 1
          ? `${listTruncated(members)} are installed in different ways`
          : `${listTruncated(members)} ${inflect(members.length, 'is', 'are')} not installed like the rest of the cluster`,
      cause: joinSentences(
        ...found.map(
          ({ member, has }) =>
            `${member} has a cluster member from ${listAll(has.map((packaging) => formatPackaging(getPackaging({ packaging }))))}.`,
        ),
        `Lockstep changes a cluster only if every member has just one, and all have the same, here from ${formatPackaging(pkg)}.`,
      ),
    }),
    steps: ({ members }) =>
      draftManual(
        'investigate',
        members,
        'Check that clusters.yaml points to the right hosts, and remove any installation that is no longer used',
      ),
  },
  'shutdown-unit-inactive': {
    describe: ({ members }, pkg) => ({
      name: `The instance shutdown unit is inactive on ${listTruncated(members)}`,
      details: 'the next shutdown will not stop the instances cleanly',
      cause: `${pkg.shutdownUnit} shuts the instances down with the host, but it is not active, as after a stop of ${pkg.socket}. Starting it affects no running instance.`,
    }),
    steps: ({ members, names }, { pkg }) =>
      draftFix(
        'enable-service',
        members,
        `Start ${pkg.shutdownUnit} on ${names}`,
        runOn(members, { of: 'start-shutdown-unit' }),
      ),
  },
};
