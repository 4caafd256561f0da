/**
 * `npm run bench [-- NAME… [--rounds N]]` runs benchmarks. The default is `probe` and `memory`, which measure the cost
 * of connecting to members. Exits 1 if a result exceeds its limit, and 2 if a prerequisite is missing.
 */
import { existsSync } from 'node:fs';
import { parseArgs } from 'node:util';
import { findSshd } from '../../support/ssh/sshd.ts';
import type { CommandsOptions } from './commands-bench.ts';

// With this variable, every Node.js process would parse a CA bundle at its start, which takes longer than the start itself.
delete process.env['NODE_EXTRA_CA_CERTS'];

interface Prerequisite {
  readonly what: string;
  readonly there: () => boolean;
  readonly from: string;
}

interface Bench {
  readonly needs: readonly Prerequisite[];
  /** Resolves to false if a limit was exceeded. */
  readonly run: (rounds: number | null, options: CommandsOptions) => Promise<boolean>;
}

const SSHD: Prerequisite = { what: 'sshd', there: () => findSshd() !== null, from: 'openssh-server' };
const CLUSH: Prerequisite = { what: 'clush', there: () => existsSync('/usr/bin/clush'), from: 'clustershell' };
const ROOT: Prerequisite = { what: 'root', there: () => process.getuid?.() === 0, from: '' };
const SUDO: Prerequisite = { what: 'sudo', there: () => existsSync('/usr/bin/sudo'), from: 'sudo' };
const ANSIBLE: Prerequisite = { what: 'ansible', there: () => existsSync('/usr/bin/ansible'), from: 'ansible' };
const LXD: Prerequisite = { what: 'lxd', there: () => existsSync('/usr/bin/lxd'), from: 'lxd' };

const BENCHES: Readonly<Record<string, Bench>> = {
  probe: {
    needs: ROOT.there() ? [SSHD, CLUSH, SUDO] : [SSHD, CLUSH],
    run: async (rounds) => (await import('./probe-bench.ts')).benchProbe(16, rounds ?? 7),
  },
  'probe-cost': {
    needs: [ROOT],
    run: async (rounds) => (await import('./probe-cost-bench.ts')).benchProbeCost(rounds ?? 41),
  },
  status: {
    needs: [ROOT, SSHD, LXD],
    run: async (rounds) => (await import('./status-bench.ts')).benchStatus(rounds ?? 9),
  },
  memory: { needs: [SSHD], run: async () => (await import('./memory-bench.ts')).benchMemory() },
  commands: {
    needs: [],
    run: async (rounds, options) => (await import('./commands-bench.ts')).benchCommands(options, rounds ?? 3),
  },
  runs: { needs: [], run: async (_rounds, options) => (await import('./runs-bench.ts')).benchRuns(options) },
  watch: { needs: [], run: async (rounds) => (await import('./watch-bench.ts')).benchWatch(rounds ?? 30) },
  fleet: { needs: [], run: async (rounds) => (await import('./fleet-bench.ts')).benchFleet(rounds ?? 20) },
  recovery: {
    needs: [ROOT, SSHD, LXD],
    run: async (rounds) => (await import('./recovery-bench.ts')).benchRecovery(rounds ?? 15),
  },
  upgrade: {
    needs: [ROOT, SSHD, LXD],
    run: async (rounds) => (await import('./upgrade-bench.ts')).benchUpgrade(rounds ?? 5),
  },
  alert: {
    needs: [ROOT, SSHD, LXD],
    run: async (rounds) => (await import('./alert-bench.ts')).benchAlert(rounds ?? 9),
  },
  reboot: {
    needs: [ROOT, SSHD, LXD],
    run: async (rounds) => (await import('./reboot-bench.ts')).benchReboot(rounds ?? 3),
  },
  'update-hosts': {
    needs: [ROOT, ANSIBLE],
    run: async (rounds, options) => (await import('./update-hosts-bench.ts')).benchUpdateHosts(options, rounds ?? 3),
  },
  users: { needs: [ROOT], run: async (rounds) => (await import('./users-bench.ts')).benchUsers(rounds ?? 5) },
};
const DEFAULT = ['probe', 'memory'];
const TEXT = { type: 'string' } as const;
const OPTIONS = { rounds: TEXT, cli: TEXT, contents: TEXT, only: TEXT, via: TEXT, sizes: TEXT, rows: TEXT };

// An interrupted round may still be waiting for a lab that is gone.
process.exit(await main(process.argv.slice(2)));

async function main(args: string[]): Promise<number> {
  const { positionals, values } = parseArgs({ args, options: OPTIONS, allowPositionals: true });
  const rounds = values.rounds === undefined ? null : Number(values.rounds);
  if (rounds !== null && !(Number.isInteger(rounds) && rounds > 0))
    return printUsageError('--rounds must be a positive integer');
  const names = positionals.length === 0 ? DEFAULT : positionals;
  const unknown = names.filter((name) => !Object.hasOwn(BENCHES, name));
  if (unknown.length > 0)
    return printUsageError(`unknown benchmark ${unknown.join(', ')}; available: ${Object.keys(BENCHES).join(', ')}`);
  const chosen = names.flatMap((name) => BENCHES[name] ?? []);
  const missing = new Set(chosen.flatMap(({ needs }) => needs.filter(({ there }) => !there())));
  if (missing.has(ROOT))
    return printUsageError(
      'the probe-cost, status, recovery, upgrade, alert, reboot, update-hosts and users benchmarks use the lab, which requires root on Debian',
    );
  if (missing.size > 0) {
    const what = [...missing].map((need) => need.what).join(' and ');
    return printUsageError(`requires ${what}: apt-get install ${[...missing].map(({ from }) => from).join(' ')}`);
  }
  let met = true;
  for (const bench of chosen) met = (await bench.run(rounds, values)) && met;
  return met ? 0 : 1;
}

function printUsageError(text: string): number {
  process.stderr.write(`bench: ${text}\n`);
  return 2;
}
