/**
 * The simulator's scenarios. Each is a short history that is played on a healthy cluster before Lockstep first probes
 * it. The names and end states match those of the lab, which uses real daemons, so that the two can be compared.
 */
import type { ScenarioActions } from './scenario-actions.ts';

export interface Scenario {
  readonly name: string;
  /** A one-sentence description for the help output. */
  readonly summary: string;
  /** The number of members. Defaults to 3. */
  readonly size?: number;
  /** `fixed` uses releases that have the upstream fix, regardless of the requested series. */
  readonly pair?: 'fixed';
  /** Start the cluster on the older build instead of the newer one. */
  readonly from?: 'lower';
  /** Plays the scenario on a healthy cluster. It may take at most 100 s of simulated time. */
  readonly happen: (actions: ScenarioActions) => void;
}

/** Downgrades every member, so that all of them fail the startup check and crash-loop. */
function downgradeAll(actions: ScenarioActions): void {
  actions.refresh(actions.names, actions.builds.lower.revision);
  actions.pass(60);
}

function downgradeLast(actions: ScenarioActions): void {
  actions.refresh(['m3'], actions.builds.lower.revision);
  actions.pass(40);
}

const MIB = 1024 ** 2;

export const SCENARIOS: readonly Scenario[] = [
  {
    name: 'downgraded-all',
    summary: 'every member was put on an older release; all crash-loop on a counter that is too high',
    happen: downgradeAll,
  },
  { name: 'healthy', summary: 'three members in step', happen: () => undefined },
  {
    name: 'upgraded',
    summary: 'three members in step after an upgrade; each still keeps the release of before',
    from: 'lower',
    happen(actions) {
      actions.refresh(actions.names, actions.builds.higher.revision);
      actions.pass(60);
    },
  },
  {
    name: 'downgraded-one',
    summary: 'one of three was put on an older release and crash-loops; the other two serve',
    happen: downgradeLast,
  },
  {
    name: 'downgraded-minority-patched',
    summary: 'one was put on an older release and patched by hand: green today, stuck at the next restart of another',
    happen(actions) {
      downgradeLast(actions);
      actions.writePatch('m3', `UPDATE nodes SET api_extensions=${String(actions.builds.lower.extensions)};\n`);
      actions.pass(30);
    },
  },
  {
    name: 'upgrade-waiting',
    summary: 'one of three was upgraded and waits for the others',
    from: 'lower',
    happen(actions) {
      actions.refresh(['m1'], actions.builds.higher.revision);
      actions.pass(40);
    },
  },
  {
    name: 'stale-while-serving',
    summary: 'two of three went ahead and were put back: their rows stayed high, they crash-loop; the third serves',
    from: 'lower',
    happen(actions) {
      actions.sql(
        `UPDATE nodes SET api_extensions=${String(actions.builds.higher.extensions)} WHERE name IN ('m2','m3')`,
      );
      actions.restart(['m2', 'm3']);
      actions.pass(40);
    },
  },
  {
    name: 'stopped-all',
    summary: 'every member was stopped and put on an older release; nothing runs',
    happen(actions) {
      actions.snapStop(actions.names);
      actions.pass(10);
      actions.swapRevision(actions.names, actions.builds.lower.revision);
      actions.pass(30);
    },
  },
  {
    name: 'quorum-lost',
    summary: 'two of three members are stopped; the third has no leader',
    happen(actions) {
      actions.snapStop(['m2', 'm3']);
      actions.pass(40);
    },
  },
  {
    name: 'schema-newer',
    summary: 'the database schema is above what the binaries know; one member crash-loops on it',
    happen(actions) {
      const schema = String(actions.builds.higher.schema + 1);
      actions.sql(`INSERT INTO schema (version, updated_at) VALUES (${schema}, strftime('%s','now'))`);
      actions.sql(`UPDATE nodes SET schema=${schema}`);
      actions.restart(['m3']);
      actions.pass(40);
    },
  },
  {
    name: 'partition',
    summary: 'one member is cut off: connections to it are never answered',
    happen(actions) {
      actions.member('m3').faults.partitioned = true;
      actions.pass(40);
    },
  },
  {
    name: 'leftover-patch',
    summary: 'a healthy cluster with a forgotten patch.global.sql on one member',
    happen(actions) {
      actions.writePatch('m2', `UPDATE nodes SET api_extensions=${String(actions.builds.lower.extensions)};\n`);
      actions.pass(5);
    },
  },
  {
    name: 'bad-patch',
    summary: 'as downgraded-all, and a hand-written patch with a mistake on one member fails at every start',
    happen(actions) {
      downgradeAll(actions);
      actions.writePatch('m1', `UPDATE knots SET api_extensions=${String(actions.builds.lower.extensions)};\n`);
      actions.pass(15);
    },
  },
  {
    name: 'disk-full',
    summary: 'a healthy cluster with next to no free space on one member',
    happen(actions) {
      actions.member('m2').faults.freeBytes = MIB;
    },
  },
  {
    name: 'host-key-changed',
    summary: 'a healthy cluster, one member of which shows another host key than the known one',
    happen(actions) {
      actions.member('m2').faults.hostKeyChanged = true;
    },
  },
  {
    name: 'slow-member',
    summary: 'a healthy cluster, one member of which starts everything 4 s late',
    happen(actions) {
      actions.member('m2').faults.delayMs = 4000;
    },
  },
  {
    name: 'clock-offset',
    summary: 'a healthy cluster, one clock of which is 90 s ahead',
    happen(actions) {
      actions.member('m3').faults.clockOffsetMs = 90_000;
    },
  },
  {
    name: 'mixed-binaries',
    summary: 'two members were put on an older release and the third on one older still; all crash-loop',
    happen(actions) {
      actions.refresh(['m1', 'm2'], actions.builds.lower.revision);
      actions.refresh(['m3'], actions.builds.older.revision);
      actions.pass(60);
    },
  },
  {
    name: 'sudo-refused',
    summary: 'a healthy cluster, and sudo asks for a password on one member',
    happen(actions) {
      actions.member('m2').faults.sudoRefused = true;
    },
  },
  {
    name: 'auto-refresh-not-held',
    summary: 'a healthy cluster whose members may be refreshed at any time',
    happen(actions) {
      for (const name of actions.names) actions.member(name).held = false;
    },
  },
  {
    name: 'newer-in-channel',
    summary: 'a healthy cluster; the channel has a newer release that counts more, and refreshes are held',
    from: 'lower',
    happen(actions) {
      actions.release(actions.builds.higher.revision);
    },
  },
  {
    name: 'upgrade-due',
    summary: 'a healthy cluster; the channel has a newer release with the same database schema, ready for an upgrade',
    pair: 'fixed',
    from: 'lower',
    happen(actions) {
      actions.release(actions.builds.higher.revision);
    },
  },
  {
    name: 'left-behind',
    summary: 'members refreshed themselves past one with an open session; it was restarted since, and nobody serves',
    pair: 'fixed',
    from: 'lower',
    happen(actions) {
      actions.release(actions.builds.higher.revision);
      actions.openSession('m3');
      actions.refresh(['m1'], actions.builds.higher.revision);
      actions.pass(60);
      actions.closeSessions('m3');
      actions.restart(['m3']);
      actions.pass(20);
    },
  },
  {
    name: 'evacuated',
    summary: 'one member is evacuated; the others serve',
    happen(actions) {
      actions.evacuate('m3');
      actions.pass(5);
    },
  },
  {
    name: 'refresh-in-progress',
    summary: 'a healthy cluster; snapd on one member is in the middle of a refresh',
    happen(actions) {
      actions.pendingChange('m2');
      actions.pass(5);
    },
  },
  {
    name: 'dead-row',
    summary: 'one member went ahead and died; the other two were restarted and crash-loop on its record alone',
    from: 'lower',
    happen(actions) {
      actions.member('m3').faults.partitioned = true;
      actions.sql(`UPDATE nodes SET api_extensions=${String(actions.builds.higher.extensions)} WHERE name='m3'`);
      actions.pass(5);
      actions.restart(['m1', 'm2']);
      actions.pass(70);
    },
  },
  {
    name: 'dead-row-waiting',
    summary: 'one member died before an upgrade; the other two were upgraded and wait for it for ever',
    from: 'lower',
    happen(actions) {
      actions.member('m3').faults.partitioned = true;
      actions.refresh(['m1', 'm2'], actions.builds.higher.revision);
      actions.pass(90);
    },
  },
  {
    name: 'self-healing',
    summary: 'one member was put from 5.21.5 on 5.21.4: it waits, nothing crash-loops, no patch is due',
    pair: 'fixed',
    happen(actions) {
      actions.refresh(['m3'], actions.builds.lower.revision);
      actions.pass(40);
    },
  },
  {
    name: 'healing-on',
    summary: 'as downgraded-all, in a cluster that heals itself: LXD would start instances of silent members elsewhere',
    happen(actions) {
      actions.sql(`INSERT INTO config (key, value) VALUES ('cluster.healing_threshold', '300')`);
      downgradeAll(actions);
    },
  },
  {
    name: 'large',
    summary: 'as downgraded-all, with sixteen members',
    size: 16,
    happen: downgradeAll,
  },
];

export const DEFAULT_SCENARIO = 'downgraded-all';

export function findScenario(name: string): Scenario | undefined {
  return SCENARIOS.find((scenario) => scenario.name === name);
}
