/** The parts of the probe, and the ways in which they break, for the properties about lost sight. */
import { readdirSync, readFileSync } from 'node:fs';
import { logPatterns, releaseTable } from '../../../src/lxd/data/index.ts';
import { parseFrame } from '../../../src/lxd/parse/frame.ts';
import { parseMember } from '../../../src/lxd/parse/member.ts';
import { getCodeHash } from '../../../src/lxd/program.ts';
import { probeModel } from '../../simulator/model-probe.ts';
import { addServices } from '../../simulator/model-services.ts';
import { aCluster } from '../../support/observation/cluster.ts';
import { NOW } from '../../support/observation/observation.ts';
import { createHosts } from '../../tools/explorer/hosts.ts';

export const EXIT_CODES = { 'is missing': null, fails: 70, 'times out': 124 };

/** The member program sends these only if there is something to report, so being missing is an answer. */
export const OPTIONAL_PARTS = ['journal', 'companions', 'patch', 'store', 'unfinished'];

/** Lists the parts that these files of the member program send under a fixed name. */
export function listSentParts(paths: readonly string[]): readonly string[] {
  const script = paths.map((path) => readFileSync(`src/lxd/member/${path}`, 'utf8')).join();
  return script.match(
    /(?<=(?:add_part|capture_part|capture_unlimited|capture_ceph_verdict|collect_units) )[a-z][\w.-]+/g,
  );
}

export function listProbeParts(): readonly string[] {
  const files = readdirSync('src/lxd/member/probe').filter((name) => name !== 'workload.sh' && name !== 'store.sh');
  return listSentParts([...files.map((name) => `probe/${name}`), 'commands/probe.sh']);
}

/** Returns the parts of a member on which every source has something to say. */
export function collectParts() {
  const simulation = createHosts({ seed: 1, size: 3, series: '5.21', hasHealing: false });
  addServices(simulation);
  const parts = new Map();
  probeModel(simulation, aCluster(), undefined, (own, member) => {
    if (member === 'm1') for (const [name, part] of own) parts.set(name, part);
  });
  const recorded = parseFrame(readFileSync('test/fixtures/probe/serving.frame'), 'n1').value.parts;
  const readCertificate = (name) =>
    simulation.file('m1', `var/snap/lxd/common/lxd/${name}`).replaceAll(/-----.*-----/g, '');
  const texts = {
    'cluster.crt': readCertificate('cluster.crt'),
    'server.crt': readCertificate('server.crt'),
    program: `uid 0\ncode ${getCodeHash()}`,
    companions: 'microceph 19.2.0 1 squid/stable canonical** held',
    patch: 'SELECT 1;',
    store: 'offline',
    log: 'time="2026-11-23T04:00:00Z" level=error msg="Failed" err="sour"\n'.repeat(9),
    journal: [
      'lxd.daemon[1]: => LXD is ready',
      'systemd[1]: snap.lxd.daemon.service: Main process exited, code=killed, status=11/SEGV',
    ]
      .map((line) => `2026-11-23T04:00:00.000000+0000 m1 ${line}\n`)
      .join(''),
  };
  for (const [name, text] of Object.entries(texts)) parts.set(name, { code: 0, bytes: Buffer.from(text) });
  for (const name of ['binaries', 'binary-1']) parts.set(name, recorded.get(name));
  return parts;
}

export function parseParts(parts, now = NOW) {
  const context = {
    sentAt: now,
    receivedAt: now,
    knownBinaries: new Map(),
    releases: releaseTable,
    patterns: logPatterns,
  };
  return parseMember({ memberMs: now, elapsedMs: 0, parts }, context).facts;
}
