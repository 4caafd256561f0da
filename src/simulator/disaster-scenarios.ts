/** The scenarios for rehearsing disaster recovery: dead members, a damaged database and the cluster certificate. */
import { DAY_MS } from '../domain/time/units.ts';
import { loadCertificate, writeKeyPair } from './model/certificates.ts';
import { createKeyPair } from './model/key-pair.ts';
import { updateLeader } from './model/raft.ts';
import { powerOn } from './model/reboot.ts';
import { recoverFromQuorumLoss } from './model/recovery.ts';
import type { Scenario, ScenarioActions } from './scenario-actions.ts';

/** Moves web3 to a Ceph pool, and gives m3 a custom volume and an image that no other member has. */
function addStorage(actions: ScenarioActions): void {
  actions.sql(`INSERT INTO storage_pools (id, name, driver, state) VALUES (2, 'remote', 'ceph', 1);
    INSERT INTO storage_pools_nodes (storage_pool_id, node_id, state) SELECT 2, id, 1 FROM nodes;
    INSERT INTO storage_volumes (name, storage_pool_id, node_id, type, project_id) VALUES ('reports', 1, 3, 2, 1);
    INSERT INTO images (id, fingerprint, project_id) VALUES (1, '${'5f0c9a1e'.repeat(8)}', 1);
    INSERT INTO images_aliases (name, image_id) VALUES ('db-base', 1);
    INSERT INTO images_nodes (image_id, node_id) VALUES (1, 3)`);
  for (const instance of actions.member('m3').instances.slice(0, 1)) {
    instance.devices = { root: { type: 'disk', path: '/', pool: 'remote' } };
  }
}

function loseMajority(actions: ScenarioActions): void {
  addStorage(actions);
  actions.cutPower(['m2', 'm3']);
  actions.advanceSeconds(30);
}

/** Gives the members a cluster certificate that expires after this many days, which may be negative. */
function installCertificate(actions: ScenarioActions, names: readonly string[], days: number): void {
  const { world } = actions;
  const notAfter = world.state.now + days * DAY_MS;
  const pair = createKeyPair({ serial: 2, notBefore: notAfter - 3650 * DAY_MS, notAfter });
  for (const member of names.map((name) => actions.member(name))) {
    writeKeyPair(world, member, pair);
    loadCertificate(world, member);
  }
  updateLeader(world);
}

export const DISASTER_SCENARIOS: readonly Scenario[] = [
  {
    name: 'member-dead',
    summary: 'the host of m3 is lost for good; one of its two instances is on shared storage and can be rescued',
    play(actions) {
      addStorage(actions);
      actions.cutPower(['m3']);
    },
  },
  {
    name: 'majority-dead',
    summary: 'the hosts of m2 and m3 are lost for good, so m1 can never regain quorum',
    play: loseMajority,
  },
  {
    name: 'majority-dead-of-five',
    summary: 'the hosts of m1, m2 and m5 are lost for good; of the survivors, only m4 has the last database change',
    size: 5,
    play(actions) {
      const { faults } = actions.member('m3');
      faults.firewalled = true;
      updateLeader(actions.world);
      actions.advanceSeconds(1);
      actions.sql(`INSERT INTO config (key, value) VALUES ('user.last-change', 'kept')`);
      actions.cutPower(['m1', 'm2', 'm5']);
      faults.firewalled = false;
    },
  },
  {
    name: 'split-cluster',
    summary: 'm1 was recovered by hand while m2 and m3 were down; they came back and formed a second cluster',
    play(actions) {
      const { world } = actions;
      loseMajority(actions);
      actions.whileStopped('m1', () => recoverFromQuorumLoss(world, actions.member('m1')));
      actions.advanceSeconds(20);
      for (const name of ['m2', 'm3']) powerOn(world, actions.member(name));
    },
  },
  {
    name: 'database-damaged',
    summary: 'a raft segment on m2 is truncated, so its LXD is crash-looping; the other two are online',
    play: (actions) => actions.whileStopped('m2', () => actions.truncateSegment('m2')),
  },
  {
    name: 'certificate-expiring',
    summary: 'a healthy cluster whose cluster certificate expires in 10 days',
    play: (actions) => installCertificate(actions, actions.names, 10.5),
  },
  {
    name: 'certificate-expired',
    summary: 'the cluster certificate has expired and LXD was restarted, so the members cannot connect to each other',
    play(actions) {
      installCertificate(actions, actions.names, -2);
      actions.restart(actions.names);
    },
  },
  {
    name: 'certificate-missed',
    summary: 'm3 missed a renewal and still has the previous cluster certificate; the other two are online',
    play: (actions) => actions.whileStopped('m3', () => installCertificate(actions, ['m3'], 45)),
  },
];
