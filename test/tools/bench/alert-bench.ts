/**
 * Measures the time from a fault on a real member until the Slack test server receives the mention, as a multiple of the
 * probe interval. That time depends on when in the interval the fault strikes. Several services therefore monitor the
 * cluster at once, each at the random offset that it has chosen, and each gives one sample.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { ClusterConfig } from '../../../src/domain/observation/cluster-config.ts';
import {
  type Cleanup,
  closeAll,
  loadChatClusters,
  openService,
  openSlack,
  SLACK,
} from '../../support/e2e/chat-world.ts';
import { setUpAccess } from '../../support/lab/access.ts';
import { removeDirectories } from '../../support/lab/cluster.ts';
import type { SlackServer } from '../../support/slack/server.ts';
import { type Lab, preparePackaging, startLab } from '../lab/lab.ts';
import { waitUntilSettled } from '../lab/state.ts';
import { formatRatio, printComparison } from './stats.ts';

/** The interval that `init` writes. */
const INTERVAL_MS = 60_000;
const MAX_INTERVALS = 1.5;

interface Fault {
  readonly title: string;
  /** A host that goes silent cannot be told from a slow one until the SSH timeout has passed. */
  readonly isSilent: boolean;
  inject(lab: Lab): Promise<unknown>;
}

const STOPPED_DAEMON: Fault = {
  title: 'A stopped daemon',
  isSilent: false,
  inject: (lab) =>
    lab.must(
      'm3',
      'pid=$(cat /var/snap/lxd/common/lxd.pid); systemctl stop snap.lxd.daemon.unix.socket && kill $pid && tail -s 0.1 --pid=$pid -f /dev/null',
    ),
};

const DEAD_HOST: Fault = {
  title: 'A dead host',
  isSilent: true,
  async inject(lab) {
    // With its link up, the kernel would close the open connections, which a real power loss does not.
    await lab.partition('m3');
    await lab.powerOff('m3');
  },
};

export async function benchAlert(samples: number): Promise<boolean> {
  await preparePackaging('snap');
  const lab = await startLab({ kind: 'real' });
  try {
    const [configured] = loadChatClusters(await setUpAccess(lab, 'read-only'), { slack: true, discord: false });
    const cluster = { ...configured, watchEveryMs: INTERVAL_MS, notify: [`slack:${SLACK.ben}`] };
    const isMetForDaemon = await measure(lab, cluster, STOPPED_DAEMON, samples);
    await lab.must('m3', 'snap start lxd');
    await waitUntilSettled(lab);
    return (await measure(lab, cluster, DEAD_HOST, samples)) && isMetForDaemon;
  } finally {
    await lab.down();
    removeDirectories();
  }
}

async function measure(lab: Lab, cluster: ClusterConfig, fault: Fault, samples: number): Promise<boolean> {
  const cleanup: Cleanup = [];
  try {
    const chats = await Promise.all(Array.from({ length: samples }, () => openSlack(cleanup)));
    for (const slack of chats) await openService(cleanup, { clusters: [cluster], slack });
    // After one interval, every service has seen the healthy cluster and holds open connections.
    await sleep(1.1 * INTERVAL_MS);
    if (chats.some(hasMention)) throw new Error('someone was mentioned before the fault');

    const mentions = chats.map((slack) => slack.until(() => hasMention(slack)).then(() => performance.now()));
    await fault.inject(lab);
    const faultAt = performance.now();
    await lab.waitUntil('every service has mentioned someone', async () => chats.every(hasMention), 300);
    const delays = (await Promise.all(mentions)).map((at) => at - faultAt);
    return report(fault.title, delays, fault.isSilent ? cluster.ssh.timeoutMs : 0);
  } finally {
    await closeAll(cleanup);
  }
}

function hasMention(slack: SlackServer): boolean {
  return JSON.stringify(slack.messages(SLACK.channel)).includes(`<@${SLACK.ben}>`);
}

function report(title: string, delays: readonly number[], invisibleMs: number): boolean {
  const interval = { name: 'probe interval', ms: [INTERVAL_MS] };
  const all = { name: 'fault to mention', ms: delays };
  const slowest = { name: 'slowest', ms: [Math.max(...delays) - invisibleMs] };
  return printComparison(
    `${title}, visible after ${invisibleMs / 1000} s, ${delays.length} samples`,
    [all, interval],
    [
      formatRatio('median from the fault / interval', all, interval, null),
      formatRatio('slowest once visible / interval', slowest, interval, MAX_INTERVALS),
    ],
  );
}
