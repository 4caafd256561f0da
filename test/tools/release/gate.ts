/**
 * The integration tests that the gate runs only in part, to stay within its time. The release check runs these files whole.
 * Each file has `NONE`, or a part of the name of each test that the gate runs. Keep a test of every safety rule in the gate.
 */
const NONE: readonly string[] = [];

/** These steps run the same code for every packaging. */
const ON_SNAP = ['snap-lxd '];
const ON_INCUS = ['deb-incus '];

const MEMBER_STEPS = {
  'test/lxd/apt-upgrade.integration.test.ts': [
    'has a timer that can be stopped',
    'enable units, but not start or stop them',
    'if a script fails in postinst',
    'keeps the old daemon',
    'refuses an unfinished package',
    'pinned at 1001',
    'and no other release',
  ],
  'test/lxd/ceph-ovn.integration.test.ts': ON_INCUS,
  'test/lxd/certificate-steps.integration.test.ts': ON_SNAP,
  'test/lxd/concurrent-work.integration.test.ts': [
    'deb-incus an instance that',
    'deb-incus the temporary copy',
    'deb-incus a member that stays evacuated',
    'deb-incus a failed rename',
    "deb-incus a restore's own stop",
    'deb-incus an evacuation that would start a frozen instance',
    'deb-incus the settle time accepts a stop and a deletion',
  ],
  'test/lxd/healing.integration.test.ts': ON_SNAP,
  'test/lxd/json-fields.sampled.test.ts': NONE,
  'test/lxd/lease.integration.test.ts': ON_SNAP,
  'test/lxd/probe-files.integration.test.ts': NONE,
  'test/lxd/quorum-steps.integration.test.ts': [
    'snap-lxd rewrite-raft',
    'snap-lxd the lockout',
    "snap-lxd 'rewrite-raft' changes nothing",
    "snap-lxd 'replace-raft-log' changes nothing",
    'snap-lxd copying the log leaves',
    'snap-lxd copying the log publishes',
    'snap-lxd copying the log refuses',
    'snap-lxd copying the log keeps a raft term if it is cut off at move 4',
    'snap-lxd defer-healing',
    'snap-lxd stop-not-ready',
  ],
  'test/lxd/recovery-step-arguments.integration.test.ts': ON_SNAP,
  'test/lxd/reset-database-step.integration.test.ts': ON_SNAP,
  'test/lxd/restore-leftovers.integration.test.ts': [
    'deb-incus a process that',
    'deb-incus an instance that is recorded here',
    'deb-incus a copy that',
    'deb-incus a directory with data',
  ],
  'test/lxd/steps-on-files.integration.test.ts': ON_SNAP,
  'test/lxd/steps-on-services.integration.test.ts': ON_SNAP,
};

const DECISIONS = {
  'test/advice/finding-names.integration.test.ts': NONE,
  'test/advice/offered-runs.integration.test.ts': NONE,
  'test/advice/wait-limits.integration.test.ts': NONE,
  'test/app/problems/invention/probe.sampled.test.ts': ['member-dead on Incus'],
  'test/domain/foreign-words.sampled.test.ts': NONE,
  'test/domain/goldens/arbitrary.integration.test.ts': NONE,
  'test/domain/packaging.integration.test.ts': NONE,
  'test/planner/multiple-blockers.integration.test.ts': NONE,
  'test/planner/stale-entries.integration.test.ts': NONE,
  'test/planner/version-change-guards.integration.test.ts': NONE,
  'test/planner/version-goldens.integration.test.ts': NONE,
};

const STORIES = {
  'test/app/fleet/called.integration.test.ts': ['with the minimal file', 'watch off prod', 'is major if its instances'],
  'test/app/fleet/calls.sampled.test.ts': ['in story 11'],
  'test/app/fleet/cards.integration.test.ts': NONE,
  'test/app/fleet/conditional-reboots.integration.test.ts': ['can be scheduled before', 'before an instance stops'],
  'test/app/fleet/failed-updates.integration.test.ts': ['after it was purged', 'breaks the containers', 'on staging'],
  'test/app/fleet/heartbeat.integration.test.ts': NONE,
  'test/app/fleet/mutes.integration.test.ts': NONE,
  'test/app/fleet/night.integration.test.ts': ['a second loss of quorum is repeated', 'an unrelated plan holds no'],
  'test/app/fleet/partition-plans.integration.test.ts': ['if m3 is cut off'],
  'test/app/fleet/partition-runs.sampled.test.ts': ['upgrade loses', 'restart loses', 'reboot loses'],
  'test/app/fleet/report.integration.test.ts': NONE,
  'test/app/fleet/rollout.integration.test.ts': NONE,
  'test/app/fleet/rollout.sampled.test.ts': ['in story 21', "staging's run is paused"],
  'test/app/fleet/second-problem.integration.test.ts': NONE,
  'test/app/fleet/stories.sampled.test.ts': ['all outlets agree with the simulator in story 31'],
  'test/app/fleet/undone-work.integration.test.ts': ['after m1 lost power', 'an evacuated member is an incident'],
  'test/app/fleet/update-hosts.integration.test.ts': [
    'one approval',
    'with dkms',
    'with no-zfs',
    'before any host changes',
    'repeats no installation',
  ],
  'test/app/fleet/upgrade-gate.integration.test.ts': ['of 3 members, number 1', 'the canary waits'],
  'test/app/place.integration.test.ts': ['slack'],
  'test/app/privacy.sampled.test.ts': ['in slack'],
  'test/app/problems/health.integration.test.ts': NONE,
  'test/app/problems/incidents.integration.test.ts': NONE,
  'test/chat/run-card.integration.test.ts': NONE,
  'test/engine/busy-gate.integration.test.ts': ['waits for a short operation', 'never gets its turn during a move'],
  'test/engine/scheduled-start.integration.test.ts': [
    'does not start while that run is open',
    'becomes stale',
    'a maintenance window that was modified',
    'was aborted never starts',
    'ends immediately on reload',
  ],
  'test/tools/explorer/every-step.sampled.test.ts': NONE,
  'test/tools/explorer/explorer.integration.test.ts': [
    'story 2 ',
    'story 3 ',
    'story 11 ',
    'story 16 ',
    'a removed member cannot be restored',
    'a crashed majority is started by hand while healing is on',
    'the operator chooses between two copies',
    'an undo that is pasted after the survivor has accepted a write',
    'makes no second leader beside the returned majority',
    'the returned majority is not fenced',
    'the undo replaces no database',
    'no removal is offered before the heartbeats allow it',
    'a damaged voter is fenced',
    'no damaged voter is fenced',
    'without a database, no copy of a duplicated instance is kept',
    'a restart succeeds while users',
    'status advises no start of an instance that a user stops',
    'a container that healing starts a second time',
    'restart prod raises no alarm',
  ],
  'test/tools/partitions/partitions.integration.test.ts': ['a voter ', 'two followers', 'an unplugged leader'],
};

const WHOLE_PRODUCT = {
  'test/adapters/ssh/queue.integration.test.ts': NONE,
  'test/cli/help/completion.integration.test.ts': NONE,
  'test/simulator/package-contract.integration.test.ts': NONE,
  'test/suites/deploy/restore-driver.integration.test.ts': NONE,
  'test/suites/docs/host-updates.integration.test.ts': NONE,
  'test/suites/e2e/doctor.integration.test.ts': NONE,
  'test/suites/e2e/listings.integration.test.ts': NONE,
  'test/suites/e2e/ok-to-stop.integration.test.ts': NONE,
  'test/suites/e2e/shell.integration.test.ts': ['takes no name but the login'],
  'test/suites/e2e/stop.integration.test.ts': ['while a probe hangs', 'after a SIGTERM'],
  'test/suites/e2e/usage.integration.test.ts': NONE,
  'test/suites/journeys/sample.integration.test.ts': NONE,
  'test/tools/gallery/gallery.integration.test.ts': NONE,
};

export const GATE_LIMITS: Readonly<Record<string, readonly string[]>> = {
  ...MEMBER_STEPS,
  ...DECISIONS,
  ...STORIES,
  ...WHOLE_PRODUCT,
};
