/** `update-hosts`: stages the hosts' pending updates, and posts a plan to install them one host at a time. */
import { argument, defineCommand, option, requiredArgument } from '../src/app/parser/command-definition.ts';
import { requestHostUpdate } from '../src/app/run/host-maintenance.ts';
import { EVACUATION_MODE_OPTIONS, OPERATION_OPTIONS } from './operation-options.ts';

const PACKAGE_NAMES = { kind: 'text', placeholder: '<names>', isRepeatable: true } as const;

export const updateHosts = defineCommand({
  name: 'update-hosts',
  summary: "Install the hosts' Debian or Ubuntu updates one host at a time, and reboot where due, after approval.",
  params: {
    cluster: requiredArgument({ kind: 'cluster' }, 'The cluster to update.'),
    members: argument({ kind: 'members' }, 'The members to update. Default: all.'),
    security: option({ kind: 'flag' }, 'Install only security updates, and what they depend on.'),
    only: option(
      PACKAGE_NAMES,
      'Install only these binary or source packages, such as openssh,sudo. The kernel is linux.',
    ),
    except: option(PACKAGE_NAMES, 'Leave out these packages, and whatever needs their new versions.'),
    'no-reboot': option({ kind: 'flag' }, 'Reboot no host. The result says where a reboot is still due.'),
    ...EVACUATION_MODE_OPTIONS,
    ...OPERATION_OPTIONS,
  },
  help: { group: 'maintain', brief: 'Install OS updates, reboot if due' },
  discordCommand: 'lxd-ops',
  role: 'operate',
  isReadOnly: (values) => values['dry-run'] === true,
  examples: [
    'update-hosts prod --security',
    'update-hosts prod --at window',
    'update-hosts prod --only openssh --no-reboot',
    'update-hosts prod m2 --dry-run',
  ],
  synonyms: [
    'update',
    // For a line that only `upgrade` accepts, such as `update prod to 5.21.4`.
    ['update', 'upgrade'],
    'patch',
    'install updates',
    'install patches',
    'apply updates',
    'apply patches',
    'apt upgrade',
    ['install security updates', 'update-hosts --security'],
    ['apply security updates', 'update-hosts --security'],
  ],
  handle: requestHostUpdate,
});
