/** A real lab with a Lockstep configuration that reaches the members only through fault-injecting TCP proxies. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { openDatabase } from '../../../src/adapters/sqlite/driver.ts';
import { type Lab, startLab } from '../lab/lab.ts';
import { newDirectory } from '../../support/lab/cluster.ts';
import { type TcpProxy, startTcpProxy } from './tcp-proxy.ts';

export interface ProxiedLab {
  readonly lab: Lab;
  readonly config: string;
  /** Lockstep's data directory, on its own small file system. */
  readonly data: string;
  cable(member: string): TcpProxy;
  /** Fills the file system of Lockstep's database until `makeRoom` is called. */
  fillData(): void;
  makeRoom(): void;
  /** Acquires the write lock on Lockstep's database, as a backup does. Returns a function that releases it. */
  lockData(): () => void;
  /** Restores all proxies and empties the data directory. */
  renew(): void;
  close(): Promise<void>;
}

const DATA_MIB = 16;

export async function openProxiedLab(): Promise<ProxiedLab> {
  const lab = await startLab();
  const proxies = new Map<string, TcpProxy>();
  for (const { name, host, port } of lab.members) proxies.set(name, await startTcpProxy(host, port));
  const getProxy = (member: string): TcpProxy => {
    const found = proxies.get(member);
    if (found === undefined) throw new Error(`no proxy for ${member}`);
    return found;
  };
  const dir = newDirectory();
  const config = await writeConfig(lab, dir, getProxy);
  const data = join(dir, 'data');
  mkdirSync(data, { mode: 0o700 });
  const mount = (): void => {
    execFileSync('mount', ['-t', 'tmpfs', '-o', `size=${DATA_MIB}m,mode=0700`, 'lockstep-faults', data]);
  };
  mount();
  const filler = join(data, 'filler');
  return {
    lab,
    config,
    data,
    cable: getProxy,
    fillData() {
      try {
        writeFileSync(filler, Buffer.alloc(DATA_MIB * 1024 * 1024));
      } catch {
        // The write is expected to fail once the file system is full.
      }
    },
    makeRoom: () => rmSync(filler, { force: true }),
    lockData() {
      const database = openDatabase(join(data, 'lockstep.db'), { timeout: 5000 });
      database.exec('BEGIN IMMEDIATE');
      return () => database.close();
    },
    renew() {
      for (const proxy of proxies.values()) proxy.mend();
      execFileSync('umount', [data]);
      mount();
    },
    async close() {
      for (const proxy of proxies.values()) await proxy.close();
      execFileSync('umount', [data]);
      await lab.down();
    },
  };
}

/** Writes the lab's configuration with the proxy addresses in place of the members' addresses. */
async function writeConfig(lab: Lab, dir: string, getProxy: (member: string) => TcpProxy): Promise<string> {
  const keys = await readFile(lab.knownHosts, 'utf8');
  let yaml = lab.clustersYaml;
  const knownHostLines: string[] = [];
  for (const { name, host, port } of lab.members) {
    const proxyPort = getProxy(name).port;
    yaml = yaml.replace(
      `{name: ${name}, host: ${host}, port: ${port}}`,
      `{name: ${name}, host: 127.0.0.1, port: ${proxyPort}}`,
    );
    for (const line of keys.split('\n')) {
      if (line.startsWith(`${host} `)) knownHostLines.push(`[127.0.0.1]:${proxyPort}${line.slice(host.length)}`);
    }
  }
  const knownHosts = join(dir, 'known_hosts');
  await writeFile(knownHosts, `${knownHostLines.join('\n')}\n`);
  const config = join(dir, 'clusters.yaml');
  await writeFile(config, yaml.replace(JSON.stringify(lab.knownHosts), JSON.stringify(knownHosts)));
  return config;
}
