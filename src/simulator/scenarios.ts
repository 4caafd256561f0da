/**
 * The simulator's scenarios. Each is a short history that is played on a healthy cluster before Lockstep first probes
 * it. The names and end states match those of the lab tests, which use real LXD daemons, so that the two can be
 * compared.
 */
import { DISASTER_SCENARIOS } from './disaster-scenarios.ts';
import { REBOOT_REQUIRED_FILE } from './model/reboot.ts';
import { killDaemon } from './model/advance.ts';
import { addCompletedChange } from './model/snapd.ts';
import { requireBuild } from './model/world.ts';
import type { Scenario, ScenarioActions } from './scenario-actions.ts';
import { UPDATE_SCENARIOS } from './update-scenarios.ts';

/** Downgrades every member, so that all of them fail the startup check and crash-loop. */
function downgradeAll(actions: ScenarioActions): void {
  actions.refresh(actions.names, actions.builds.lower.revision);
  actions.advanceSeconds(60);
}

function downgradeLast(actions: ScenarioActions): void {
  actions.refresh(['m3'], actions.builds.lower.revision);
  actions.advanceSeconds(40);
}

const MIB = 1024 ** 2;

export const SCENARIOS: readonly Scenario[] = [
  {
    name: 'downgraded-all',
    summary: 'all members were downgraded and are crash-looping because the recorded API extension count is too high',
    play: downgradeAll,
  },
  { name: 'healthy', summary: 'a healthy cluster with three members', play: () => undefined },
  {
    name: 'upgraded',
    summary: 'a healthy cluster after an upgrade; each member still has the previous revision installed',
    from: 'lower',
    play(actions) {
      actions.refresh(actions.names, actions.builds.higher.revision);
      actions.advanceSeconds(60);
    },
  },
  {
    name: 'downgraded-one',
    summary: 'one of three members was downgraded and is crash-looping; the other two are online',
    play: downgradeLast,
  },
  {
    name: 'downgraded-minority-patched',
    summary:
      'one member was downgraded and patched manually; all are online, but any other member will hang when it restarts',
    play(actions) {
      downgradeLast(actions);
      actions.writePatch('m3', `UPDATE nodes SET api_extensions=${String(actions.builds.lower.extensions)};\n`);
      actions.advanceSeconds(30);
    },
  },
  {
    name: 'upgrade-waiting',
    summary: 'one of three members was upgraded and is waiting for the others',
    from: 'lower',
    play(actions) {
      actions.refresh(['m1'], actions.builds.higher.revision);
      actions.advanceSeconds(40);
    },
  },
  {
    name: 'stale-while-serving',
    summary: 'two of three members were upgraded, then rolled back, and are crash-looping; the third is online',
    from: 'lower',
    play(actions) {
      actions.sql(
        `UPDATE nodes SET api_extensions=${String(actions.builds.higher.extensions)} WHERE name IN ('m2','m3')`,
      );
      actions.restart(['m2', 'm3']);
      actions.advanceSeconds(40);
    },
  },
  {
    name: 'stopped-all',
    summary: 'all members were stopped and then downgraded; LXD is not running on any of them',
    play(actions) {
      actions.snapStop(actions.names);
      actions.advanceSeconds(10);
      actions.swapRevision(actions.names, actions.builds.lower.revision);
      actions.advanceSeconds(30);
    },
  },
  {
    name: 'quorum-lost',
    summary: 'two of three members are stopped, so the cluster has no quorum and no leader',
    play(actions) {
      actions.snapStop(['m2', 'm3']);
      actions.advanceSeconds(40);
    },
  },
  {
    name: 'member-stopped',
    summary: 'LXD is stopped on one member, whose instances keep running; the other two are online',
    play(actions) {
      killDaemon(actions.world, actions.member('m3'), 'TERM');
      actions.advanceSeconds(40);
    },
  },
  {
    name: 'daemon-hung',
    summary: 'LXD on one member is frozen and does not respond; the other two are online',
    play(actions) {
      killDaemon(actions.world, actions.member('m3'), 'STOP');
      actions.advanceSeconds(40);
    },
  },
  {
    name: 'broken-release',
    summary: 'the installed release fails to start on every member, and the channel has a release that fixes it',
    pair: 'fixed',
    from: 'lower',
    play(actions) {
      const { world, builds, names } = actions;
      requireBuild(world.state, builds.lower.revision).failure =
        'Failed to apply update 73: UNIQUE constraint failed: identities.identifier';
      for (const name of names) {
        addCompletedChange(world, actions.member(name), { kind: 'auto-refresh', summary: 'Auto-refresh snap "lxd"' });
      }
      actions.restart(names);
      actions.release(builds.higher.revision);
      actions.advanceSeconds(60);
    },
  },
  {
    name: 'schema-newer',
    summary: 'the database schema is newer than the installed LXD supports; one member is crash-looping',
    play(actions) {
      const schema = String(actions.builds.higher.schema + 1);
      actions.sql(`INSERT INTO schema (version, updated_at) VALUES (${schema}, strftime('%s','now'))`);
      actions.sql(`UPDATE nodes SET schema=${schema}`);
      actions.restart(['m3']);
      actions.advanceSeconds(40);
    },
  },
  {
    name: 'partition',
    summary: 'one member is cut off by a network partition; connections to it hang',
    play(actions) {
      actions.member('m3').faults.partitioned = true;
      actions.advanceSeconds(40);
    },
  },
  {
    name: 'leftover-patch',
    summary: 'a healthy cluster with a leftover patch.global.sql on one member',
    play(actions) {
      actions.writePatch('m2', `UPDATE nodes SET api_extensions=${String(actions.builds.lower.extensions)};\n`);
      actions.advanceSeconds(5);
    },
  },
  {
    name: 'bad-patch',
    summary: 'like downgraded-all, and one member has an invalid hand-written patch that fails on every start',
    play(actions) {
      downgradeAll(actions);
      actions.writePatch('m1', `UPDATE knots SET api_extensions=${String(actions.builds.lower.extensions)};\n`);
      actions.advanceSeconds(15);
    },
  },
  {
    name: 'disk-full',
    summary: 'a healthy cluster with almost no free disk space on one member',
    play(actions) {
      actions.member('m2').faults.freeBytes = MIB;
    },
  },
  {
    name: 'host-key-changed',
    summary: 'a healthy cluster in which the SSH host key of one member has changed',
    play(actions) {
      actions.member('m2').faults.hostKeyChanged = true;
    },
  },
  {
    name: 'slow-member',
    summary: 'a healthy cluster in which one member delays every command by 4 s',
    play(actions) {
      actions.member('m2').faults.delayMs = 4000;
    },
  },
  {
    name: 'clock-offset',
    summary: 'a healthy cluster in which the clock of one member is 90 s ahead',
    play(actions) {
      actions.member('m3').faults.clockOffsetMs = 90_000;
    },
  },
  {
    name: 'mixed-binaries',
    summary: 'two members were downgraded to one release and the third to an even older one; all are crash-looping',
    play(actions) {
      actions.refresh(['m1', 'm2'], actions.builds.lower.revision);
      actions.refresh(['m3'], actions.builds.older.revision);
      actions.advanceSeconds(60);
    },
  },
  {
    name: 'sudo-refused',
    summary: 'a healthy cluster in which sudo requires a password on one member',
    play(actions) {
      actions.member('m2').faults.sudoRefused = true;
    },
  },
  {
    name: 'auto-refresh-not-held',
    summary: 'a healthy cluster without a refresh hold, so snapd may refresh its members at any time',
    play(actions) {
      for (const name of actions.names) actions.member(name).held = false;
    },
  },
  {
    name: 'newer-in-channel',
    summary: 'a healthy cluster; the channel has a newer release with more API extensions, and refreshes are held',
    from: 'lower',
    play(actions) {
      actions.release(actions.builds.higher.revision);
    },
  },
  {
    name: 'upgrade-due',
    summary: 'a healthy cluster; the channel has a newer release with the same database schema, ready for an upgrade',
    pair: 'fixed',
    from: 'lower',
    play(actions) {
      actions.release(actions.builds.higher.revision);
    },
  },
  {
    name: 'left-behind',
    summary:
      'an open session kept one member from refreshing with the others; it was then restarted, and no member is online',
    pair: 'fixed',
    from: 'lower',
    play(actions) {
      actions.release(actions.builds.higher.revision);
      actions.openSession('m3');
      actions.refresh(['m1'], actions.builds.higher.revision);
      actions.advanceSeconds(60);
      actions.closeSessions('m3');
      actions.restart(['m3']);
      actions.advanceSeconds(20);
    },
  },
  {
    name: 'evacuated',
    summary: 'one member is evacuated; the others are online',
    play(actions) {
      actions.evacuate('m3');
      actions.advanceSeconds(5);
    },
  },
  {
    name: 'reboot-required',
    summary: 'a healthy cluster in which m1 and m3 need a reboot; one instance on m3 cannot be moved',
    play(actions) {
      for (const name of ['m1', 'm3']) actions.world.disk(actions.member(name)).write(REBOOT_REQUIRED_FILE, '');
      for (const instance of actions.member('m3').instances.slice(1)) instance.config = { 'cluster.evacuate': 'stop' };
    },
  },
  {
    name: 'evacuation-fails',
    summary: 'a healthy cluster in which the first attempt to move the second instance of m2 fails',
    play(actions) {
      for (const instance of actions.member('m2').instances.slice(1)) instance.failedMoves = 1;
    },
  },
  {
    name: 'reboot-hangs',
    summary: 'a healthy cluster in which m2 does not come back from a reboot',
    play(actions) {
      actions.member('m2').faults.failsToBoot = true;
    },
  },
  {
    name: 'refresh-in-progress',
    summary: 'a healthy cluster with a snap refresh in progress on one member',
    play(actions) {
      actions.pendingChange('m2');
      actions.advanceSeconds(5);
    },
  },
  {
    name: 'dead-row',
    summary:
      'one member was upgraded and died; the other two were restarted and crash-loop because of its database row',
    from: 'lower',
    play(actions) {
      actions.member('m3').faults.partitioned = true;
      actions.sql(`UPDATE nodes SET api_extensions=${String(actions.builds.higher.extensions)} WHERE name='m3'`);
      actions.advanceSeconds(5);
      actions.restart(['m1', 'm2']);
      actions.advanceSeconds(70);
    },
  },
  {
    name: 'dead-row-waiting',
    summary: 'one member died before an upgrade; the other two were upgraded and wait for it indefinitely',
    from: 'lower',
    play(actions) {
      actions.member('m3').faults.partitioned = true;
      actions.refresh(['m1', 'm2'], actions.builds.higher.revision);
      actions.advanceSeconds(90);
    },
  },
  {
    name: 'self-healing',
    summary:
      'one member was downgraded from 5.21.5 to 5.21.4; it waits instead of crash-looping, and no patch is needed',
    pair: 'fixed',
    play: downgradeLast,
  },
  {
    name: 'healing-on',
    summary:
      'like downgraded-all, with cluster healing enabled: LXD would start the instances of offline members elsewhere',
    play(actions) {
      actions.sql(`INSERT INTO config (key, value) VALUES ('cluster.healing_threshold', '300')`);
      downgradeAll(actions);
    },
  },
  ...UPDATE_SCENARIOS,
  ...DISASTER_SCENARIOS,
  {
    name: 'large',
    summary: 'like downgraded-all, with 16 members',
    size: 16,
    play: downgradeAll,
  },
];

export const DEFAULT_SCENARIO = 'downgraded-all';

export function findScenario(name: string): Scenario | undefined {
  return SCENARIOS.find((scenario) => scenario.name === name);
}
