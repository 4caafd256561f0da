/** What Lockstep says and advises about a running daemon that would have another version after a restart. */
import { assertNever } from '../../domain/common/assert-never.ts';
import type { LatentSkewParams } from '../../domain/finding/kinds/latent-skew.ts';
import { draftRecovery } from '../shared/recovery-steps.ts';
import { draftManual, draftSymptom, withTypedCommand } from '../shared/step-drafts.ts';
import { inflect, joinSentences, listTruncated } from '../../text/grammar.ts';
import { formatPackageKind } from '../../text/packaging.ts';
import type { AdviceTable } from '../shared/advice-table.ts';

export const LATENT_SKEW_ADVICE: AdviceTable<keyof LatentSkewParams> = {
  'latent-skew': {
    describe: ({ members, says: { counts, isRowLow, held } }, pkg) => {
      const labels = new Set(
        counts.map(({ runs, recorded }) => `${runs} API extensions running, ${recorded} recorded`),
      );
      const numbers = labels.size === 1 ? [...labels].join('') : 'running and recorded API extension counts differ';
      const perMember = counts.map(
        ({ member, runs, recorded }) => `${member} has ${runs} but its row records ${recorded}`,
      );
      return {
        name: `${held.length === 0 ? 'Latent version skew' : 'Version skew'} on ${listTruncated(members)}`,
        details: numbers,
        cause: joinSentences(
          `The API extension counts in the nodes table were changed by hand or by a repair of a single member: ${perMember.join('; ')}.`,
          isRowLow
            ? `On its next restart, an affected member will record its real count, find lower counts for the others and wait. Its API will hang while ${pkg.product} still lists it as online. ` +
                `LXD will then also refresh the members with lower counts automatically, which undoes a downgrade.`
            : `While a row records too high a count, any other member that restarts considers itself outdated and exits. ` +
                `A restart of the affected member would correct its own row.`,
          held.length === 0 ? null : `These rows keep ${listTruncated(held)} from coming online.`,
          `Do not restart anything until the recorded counts match the installed versions.`,
        ),
      };
    },
    steps: (finding, context) =>
      draftRecovery(context, finding, 'Correct the recorded API extension counts before anything restarts'),
  },
  'running-differs-from-installed': {
    describe: ({ members, says }, pkg) => {
      const names = listTruncated(members);
      const count = members.length;
      switch (says.of) {
        case 'replaced':
          if (says.affectsInstances === true) {
            return {
              name: `${pkg.product} on ${names} is half upgraded`,
              details: 'do not stop or restart instances there',
              cause: joinSentences(
                `apt has installed another version, but the previous daemon is still running, and it calls the new binary to start an instance or run a command in one.`,
                `Running instances are not affected, but a stopped one may not start again.`,
                `Finish the upgrade instead of restarting ${pkg.product} by hand, because the new daemon may be incomplete or wait for the other members.`,
              ),
            };
          }
          return {
            name: `The running ${pkg.product} on ${names} is not the installed one`,
            cause: joinSentences(
              `Either the ${formatPackageKind(pkg)} was replaced without restarting the daemon, or the running daemon is not from the ${formatPackageKind(pkg)}.`,
              `The next restart of ${names} will start the installed version${says.countsDiffer ? ', which has a different API extension count' : ''}.`,
              says.countsDiffer ? `That restart may cause version skew.` : `There is no impact at the moment.`,
            ),
          };
        case 'orphan':
          return {
            name: `Orphaned ${pkg.product} process on ${names}`,
            details: 'the service is not active',
            cause:
              `An ${pkg.product} process is running on ${names} although systemd reports the service as inactive. Either it survived a stop, or it was started by hand. ` +
              `Starting the service now would run two daemons on the same database. ` +
              `Stop the old process before you start anything.`,
          };
        case 'another-package':
          return {
            name: `Another ${pkg.product} is running on ${names}`,
            details: `the ${pkg.hasSnapd ? 'snap' : 'service'} is stopped, but heartbeats continue`,
            cause:
              `The ${formatPackageKind(pkg)}'s service has been down for longer than the cluster's offline threshold, but ${names} still ${inflect(count, 'has a recent heartbeat', 'have recent heartbeats')}. ` +
              `Another ${pkg.product} must be running in its place, usually one from apt that was never removed. ` +
              `Starting the ${pkg.hasSnapd ? 'snap' : 'service'} as well would run two daemons on the same address and database.`,
          };
        default:
          return assertNever(says);
      }
    },
    steps: ({ members, names, product, says }, context) => {
      if (says.of === 'replaced') {
        if (says.affectsInstances === true) return draftSymptom(members, `Finish the upgrade on ${names}`);
        const text = 'Decide between the running and the installed version before that daemon restarts';
        return withTypedCommand(context, draftManual('investigate', members, text), 'explain');
      }
      const text = `Before you start anything on ${names}, find out which ${product} is running there, and keep only one`;
      return draftManual('stop-other-lxd', members, text, 'processes');
    },
  },
};
