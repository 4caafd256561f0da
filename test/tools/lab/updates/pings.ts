/** Lets the containers of members like Ubuntu ping the lab's bridge without a pause, and reads their logs. */
import type { Machines } from '../machines.ts';
import { startMirror } from './mirror.ts';
import { connectInstances, findClient } from './network.ts';

const LOG = '/root/ping.log';

export interface PingLog {
  readonly container: string;
  /** Replies have the time in seconds. The sequence numbers begin at 0 again when ping or the container has restarted. */
  readonly replies: readonly { readonly at: number; readonly sequence: number }[];
}

/**
 * `cN` is on a managed bridge with NAT, and `dN` has an address of the lab's subnet on netplan's bridge. Each sends five
 * requests a second, also after a restart, and stays on its member during an evacuation.
 */
export async function startPings(lab: Machines): Promise<void> {
  await connectInstances(lab, await startMirror(lab));
  const [client, { net }] = [await findClient(lab), lab.place];
  // busybox's ts buffers its output, and would lose the last lines when the container stops.
  const addTimes = 'while read -r line; do echo "$EPOCHREALTIME $line"; done';
  const ping = `while :; do ping -i 0.2 ${net}.254 2>&1 | ${addTimes} >>${LOG}; sleep 1; done`;
  const starts = lab.members.map(({ name }, index) => {
    const number = index + 1;
    return lab.must(
      name,
      `set -e; exec </dev/null
      start() {
        printf '#!/bin/sh\\n%s\\n' "$2" | ${client} exec $1 -- sh -c 'cat >/etc/rc.local; chmod +x /etc/rc.local'
        ${client} config set $1 cluster.evacuate=stop
        ${client} restart $1
      }
      ${client} config device add d${number} eth0 nic nictype=bridged parent=br0 name=eth0
      start c${number} '${ping}'
      start d${number} 'ip address add ${net}.${100 + number}/24 dev eth0; ${ping}'`,
    );
  });
  await Promise.all(starts);
  await waitForReplies(lab);
}

/** Waits until every container has had a reply since this call. */
export async function waitForReplies(lab: Machines): Promise<void> {
  const since = Date.now() / 1000;
  for (const { name } of lab.members) {
    await lab.waitUntil(`the containers of ${name} get replies`, async () =>
      (await readPingLogs(lab, name)).every(({ replies }) => replies.some(({ at }) => at > since)),
    );
  }
}

export async function readPingLogs(lab: Machines, member: string): Promise<readonly PingLog[]> {
  const client = await findClient(lab);
  const logs = ['c', 'd'].map(async (prefix) => {
    const container = `${prefix}${member.slice(1)}`;
    const { stdout } = await lab.sh(member, `${client} exec ${container} -- cat ${LOG} </dev/null`);
    const lines = [...stdout.matchAll(/^([\d.]+) \d+ bytes from .* seq=(\d+) /gm)];
    return { container, replies: lines.map(([, at, sequence]) => ({ at: Number(at), sequence: Number(sequence) })) };
  });
  return Promise.all(logs);
}

/**
 * Returns the time of the last reply before the first lost one after `since`, or null if none was lost. It goes by the
 * sequence numbers, because a busy machine delays replies but loses none.
 */
export function findInterruption({ replies }: PingLog, since: number): number | null {
  const beforeGap = replies.find(({ sequence }, index) => {
    const next = replies[index + 1];
    return next !== undefined && next.at > since && next.sequence !== sequence + 1;
  });
  return beforeGap?.at ?? null;
}
