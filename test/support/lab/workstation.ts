/**
 * An administrator's workstation for a lab: a home directory with an SSH key, the `lockstep` command, and the members'
 * names in /etc/hosts. ssh finds the home directory in /etc/passwd, so commands run in a private mount namespace.
 */
import { copyFileSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { CLI } from '../runner/build.ts';
import type { Lab } from '../../tools/lab/lab.ts';
import { type Answer, type CommandResult, runCommand } from '../system/run-command.ts';
import { newDirectory } from './cluster.ts';

export interface Workstation {
  /** The working directory, which starts empty. */
  readonly directory: string;
  readonly sshDirectory: string;
  /** Runs shell commands without a terminal, and stops at the first that fails. */
  run(commands: string): Promise<CommandResult>;
  /** Runs them in a terminal, and answers the prompts in order. The input ends after the last answer. */
  runInTerminal(commands: string, answers: readonly Answer[]): Promise<CommandResult>;
  read(name: string): string;
  listFiles(): readonly string[];
  /** Adds the members' keys to the administrator's known_hosts, under their names. */
  trustMembers(): void;
  /** Makes `admin` the user of a destination that names none. */
  logInAsAdmin(): void;
}

const ENTER =
  'for file in passwd hosts nsswitch.conf; do mount --bind "$HOME/etc/$file" "/etc/$file" || exit; done; exec "$@"';

/** `doctor` fails if an alert has no outlet. A lab has no chat, so metrics are its outlet, which opens no port here. */
export const DOCTOR = 'LOCKSTEP_METRICS_PORT=9464 lockstep doctor';

export async function createWorkstation(lab: Lab): Promise<Workstation> {
  const home = newDirectory();
  const [directory, sshDirectory] = [join(home, 'work'), join(home, '.ssh')];
  for (const name of ['work', '.ssh', 'etc', 'bin']) mkdirSync(join(home, name), { mode: 0o700 });
  const write = (name: string, text: string, mode = 0o644): void => writeFileSync(join(home, name), text, { mode });
  write('etc/passwd', `root:x:0:0:root:${home}:/bin/sh\n`);
  write('etc/hosts', lab.members.map(({ name, host }) => `${host} ${name}\n`).join(''));
  write('etc/nsswitch.conf', 'passwd: files\ngroup: files\nhosts: files\n');
  write('bin/lockstep', `#!/bin/sh\nexec '${process.execPath}' '${CLI}' "$@"\n`, 0o755);
  copyFileSync(lab.key, join(sshDirectory, 'id_ed25519'));
  await addAdmin(lab);

  function start(argv: readonly string[], answers: readonly Answer[]): Promise<CommandResult> {
    const env = {
      PATH: `${home}/bin:${process.env['PATH']}`,
      HOME: home,
      SHELL: '/bin/sh',
      TERM: 'dumb',
      NO_COLOR: '1',
    };
    const [program, ...args] = ['unshare', '--mount', '--propagation', 'private', 'sh', '-c', ENTER, 'sh', ...argv];
    return runCommand(program, args, { cwd: directory, env, answers });
  }

  return {
    directory,
    sshDirectory,
    run: (commands) => start(['setsid', '--wait', 'bash', '--norc', '-euo', 'pipefail', '-c', commands], []),
    runInTerminal: (commands, answers) =>
      start(['script', '--quiet', '--return', '--command', commands, '/dev/null'], answers),
    read: (name) => readFileSync(join(directory, name), 'utf8'),
    listFiles: () => readdirSync(directory).toSorted(),
    logInAsAdmin: () => write('.ssh/config', 'User admin\n'),
    trustMembers() {
      const byAddress = readFileSync(lab.knownHosts, 'utf8');
      write('.ssh/known_hosts', byAddress.replaceAll(/^[\d.]+\.(\d+) /gm, 'm$1 '));
    },
  };
}

/** Creates the user `admin` on the members, with the lab's key and sudo. `lab.reset` removes it. */
export async function addAdmin(lab: Lab): Promise<void> {
  const script = `id admin || useradd --home-dir /home/admin --password '*' --shell /bin/bash admin
    install -d -o admin /home/admin /home/admin/.ssh
    install -o admin -m 600 /home/ops/.ssh/authorized_keys /home/admin/.ssh
    echo 'admin ALL=(ALL) NOPASSWD: ALL' > /etc/sudoers.d/admin`;
  await Promise.all(lab.members.map(({ name }) => lab.must(name, script)));
}

/** Lists the members that have Lockstep's user. */
export async function listSetUpMembers(lab: Lab): Promise<readonly string[]> {
  const results = await Promise.all(lab.members.map(({ name }) => lab.sh(name, 'id lockstep-member')));
  return lab.members.filter((_, index) => results[index]?.code === 0).map(({ name }) => name);
}

/** Makes sudo ask `admin` for this password. */
export async function requireSudoPassword(lab: Lab, member: string, password: string): Promise<void> {
  const script = `usermod --password "$(openssl passwd -6 -stdin)" admin &&
    echo 'admin ALL=(ALL) ALL' > /etc/sudoers.d/admin &&
    sed -i 's/^auth .*/auth required pam_unix.so nodelay/' /etc/pam.d/sudo`;
  const { code, stderr } = await lab.exec(member, ['sh', '-c', script], `${password}\n`);
  if (code !== 0) throw new Error(stderr);
}
