/**
 * A fake member with Debian's Incus, whose dummy packages are managed by the real apt and dpkg. Both work only below the
 * member's directory, and need no root.
 */
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { onTestFinished } from 'vitest';
import { buildCall, type CallArguments } from '../../../src/lxd/call.ts';
import { LXD_STEP_CATALOG } from '../../../src/engine/step-catalog.ts';
import { parseFrame } from '../../../src/lxd/parse/frame.ts';
import { parseHostUpdates } from '../../../src/lxd/parse/pending-updates.ts';
import { parseStagedUpdates } from '../../../src/lxd/parse/staged-updates.ts';
import { buildPendingUpdatesCall } from '../../../src/lxd/probe-calls.ts';
import { buildStageUpdatesCall } from '../../../src/lxd/staging.ts';
import { parseStepResult } from '../../../src/lxd/step-result.ts';
import { createOnlineIncusMember, setUnit } from './incus-member.ts';

const DAEMON = 'usr/libexec/incus/incusd';
/** The directory of the apt to test, if that is not the machine's. */
const APT_BIN = process.env['LOCKSTEP_TEST_APT'] ?? '/usr/bin';

export const STAGED_RUN = 'r123abc';

interface StagingOptions {
  readonly isSecurityOnly?: boolean;
  readonly isPreview?: boolean;
  readonly only?: string;
  readonly except?: string;
  readonly run?: string;
  readonly keep?: readonly string[];
}

export type MaintainerScripts = Partial<Record<'preinst' | 'postinst' | 'prerm' | 'postrm', string>>;

export interface DummyPackage {
  readonly name: string;
  readonly version: string;
  readonly depends?: string;
  /** Further fields of its control file. */
  readonly fields?: Readonly<Record<string, string>>;
  readonly scripts?: MaintainerScripts;
  /** The shell code of the daemon, which only `incus-base` has. */
  readonly daemon?: string;
  readonly source?: string;
  /** Those under etc are configuration files. */
  readonly files?: Readonly<Record<string, string>>;
  /** By default, it is in a flat repository without a suite. */
  readonly suite?: 'stable-security';
}

/** Adds the offline mode of systemd 257. A daemon keeps the binary that it was started from, through a hard link. */
const SYSTEMCTL = `#!/bin/sh
if [ -n "$SYSTEMD_OFFLINE" ]; then
  case " $* " in
    *' --now '*) echo '--now cannot be used when systemd is not running' >&2; exit 1 ;;
    ' enable '*) echo "$*" >>"$LOCKSTEP_ROOT/enabled" ;;
    *) echo "Running in chroot, ignoring command '$1'" >&2 ;;
  esac
  exit 0
fi
[ "$*" != 'stop lockstep-upgrade.timer' ] || rm -f "$LOCKSTEP_ROOT/timer"
[ "$1" != restart ] || ln -f "$LOCKSTEP_ROOT/${DAEMON}" "$LOCKSTEP_ROOT/${DAEMON} (deleted)"
exec "$LOCKSTEP_ROOT/online/systemctl" "$@"
`;

/** Runs a unit's command to its end. A timer never fires, and is the file `timer`. */
const SYSTEMD_RUN = `#!/bin/sh
while [ "$1" != sh ]; do
  case $1 in --on-active=*) : >"$LOCKSTEP_ROOT/timer"; exit 0 ;; esac
  shift
done
"$@" >/dev/null 2>&1
exit 0
`;

export class AptMember {
  readonly root = createOnlineIncusMember();
  readonly #indexes = new Map<string, string[]>();
  #fileCount = 0;

  /** Installs and starts `version`, with these scripts in `incus-base`. */
  constructor(version: string, scripts: MaintainerScripts = {}) {
    const { root } = this;
    onTestFinished(() => root.dispose());
    this.#setUpApt();
    root.put('online/systemctl', root.read('bin/systemctl'), 0o755);
    root.standIn('systemctl', SYSTEMCTL);
    root.standIn('systemd-run', SYSTEMD_RUN);
    // A real one would flush the whole file system of the machine.
    root.standIn('sync', '#!/bin/sh\n');
    setUnit(root, 'lockstep-upgrade.service', 'inactive');
    setUnit(root, 'lockstep-updates.service', 'inactive');
    this.offerIncus(version, { scripts });
    this.must(`dpkg -i repository/*.deb && ln ${DAEMON} '${DAEMON} (deleted)'`);
    for (const exe of ['units/daemon/exe', 'proc/4242/exe']) root.link(exe, root.at(`${DAEMON} (deleted)`));
  }

  #setUpApt(): void {
    const { root } = this;
    const options = `--root=${root.path} --log=${root.at('dpkg.log')} --force-not-root,script-chrootless,bad-path,unsafe-io`;
    root.standIn('dpkg', `#!/bin/sh\nexec /usr/bin/dpkg ${options} "$@"\n`);
    root.standIn('dpkg-query', `#!/bin/sh\nexec /usr/bin/dpkg-query --admindir=${root.at('var/lib/dpkg')} "$@"\n`);
    for (const name of ['apt-get', 'apt-cache', 'apt-config', 'apt-mark'])
      root.standIn(name, `#!/bin/sh\nAPT_CONFIG=${root.at('apt.conf')} exec ${APT_BIN}/${name} "$@"\n`);
    const settings = [
      `Dir "${root.path}/";`,
      `Dir::State::status "${root.at('var/lib/dpkg/status')}";`,
      `Dir::Bin::dpkg "${root.at('bin/dpkg')}";`,
      `DPkg::Path "${root.at('bin')}:/usr/bin:/bin";`,
      'DPkg::Inhibit-Shutdown "false";',
      'APT::Sandbox::User "root";',
    ];
    root.put('apt.conf', `${settings.join('\n')}\n`);
    root.put('etc/os-release', 'ID=debian\n');
    root.put('var/lib/dpkg/status', '');
    root.put('etc/apt/sources.list', `deb [trusted=yes] copy:${root.at('repository')} ./\n`);
    this.must('mkdir -p repository etc/apt/apt.conf.d etc/apt/preferences.d var/lib/apt/lists var/log/apt var/run');
  }

  must(command: string): string {
    const { code, stdout, stderr } = this.root.run(`cd "$LOCKSTEP_ROOT" && ${command}`);
    if (code !== 0) throw new Error(`${command}: ${stdout.toString()}${stderr}`);
    return stdout.toString().trim();
  }

  /** Adds a package to the repository, and returns its file. */
  offer(dummy: DummyPackage): string {
    const { file, record } = this.build(dummy);
    this.#addToIndex(dummy.suite, record);
    return file;
  }

  /** Writes a package's file into the repository, and returns it with its record for an index. */
  build(dummy: DummyPackage): { readonly file: string; readonly record: string } {
    const { name, version, depends, scripts = {}, daemon = `echo ${version}`, files = {} } = dummy;
    const { root } = this;
    const control = Object.entries({
      Package: name,
      Source: dummy.source ?? name.split('-')[0],
      Version: version,
      Architecture: 'all',
      Maintainer: 'Lockstep',
      Description: 'dummy',
      ...(depends !== undefined && { Depends: depends }),
      ...dummy.fields,
    })
      .map(([field, value]) => `${field}: ${value}`)
      .join('\n');
    root.remove('package');
    root.put('package/DEBIAN/control', `${control}\n`);
    for (const [phase, code] of Object.entries(scripts))
      root.put(`package/DEBIAN/${phase}`, `#!/bin/sh\nset -e\n${code}\n`, 0o755);
    if (name === 'incus-base') root.put(`package/${DAEMON}`, `#!/bin/sh\n${daemon}\n`, 0o755);
    for (const [path, content] of Object.entries(files)) root.put(`package/${path}`, content);
    const conffiles = Object.keys(files).filter((path) => path.startsWith('etc/'));
    if (conffiles.length > 0) root.put('package/DEBIAN/conffiles', conffiles.map((path) => `/${path}\n`).join(''));
    const file = `${this.#fileCount++}.deb`;
    this.must(`chmod 755 package/DEBIAN && dpkg-deb -Znone -b package repository/${file}`);
    const bytes = readFileSync(root.at(`repository/${file}`));
    const sha256 = createHash('sha256').update(bytes).digest('hex');
    const record = `${control}\nFilename: ./${file}\nSize: ${bytes.length}\nSHA256: ${sha256}\n`;
    return { file: `repository/${file}`, record };
  }

  #addToIndex(suite: string | undefined, record: string): void {
    const path = `repository/${suite === undefined ? '' : `dists/${suite}/main/binary-amd64/`}Packages`;
    const records = [...(this.#indexes.get(path) ?? []), record];
    this.#indexes.set(path, records);
    this.root.put(path, records.join('\n'));
    if (suite === undefined) return;
    const source = `deb [trusted=yes arch=amd64] copy:${this.root.at('repository')} ${suite} main\n`;
    this.root.put(`etc/apt/sources.list.d/${suite}.list`, source);
  }

  /** Installs the package, and leaves it in the repository. */
  install(dummy: DummyPackage): void {
    this.must(`dpkg -i ${this.offer(dummy)}`);
  }

  offerIncus(version: string, base: Partial<DummyPackage> = {}): void {
    this.offer({ name: 'incus-client', version });
    this.offer({ name: 'incus-base', version, depends: `incus-client (= ${version})`, ...base });
  }

  /** Calls the member program, and returns its status and values, with the error as a card quotes it. */
  call(command: string, args: CallArguments = {}): Readonly<Record<string, string>> {
    const { stdout, stderr, code } = this.root.call(buildCall(command, args));
    const result = parseStepResult(command, stdout, code);
    if (result.kind !== 'said') throw new Error(`${command} has no result: ${stdout.toString()}${stderr}`);
    const { error = '', 'error-2': rest = '' } = result.values;
    return { ...result.values, status: result.status, error: `${error}${rest}`.replaceAll('~', ' ') };
  }

  /** Stages the updates, and returns what Lockstep reads from the member's answer. */
  stage({ isSecurityOnly = false, isPreview = false, run = STAGED_RUN, keep = [], ...names }: StagingOptions = {}) {
    const options = { ...names, ...(isSecurityOnly && { security: true }) };
    const call = buildStageUpdatesCall({ options, run: isPreview ? null : run, keep });
    const { stdout, stderr, code } = this.root.call(call);
    const result = parseStepResult(call.command, stdout, code);
    if (result.kind !== 'said' || result.status !== 'done')
      throw new Error(`not staged: ${stdout.toString()}${stderr}`);
    return parseStagedUpdates(stdout, result.values);
  }

  /** Returns the note that a run records for `tidy-updates`. */
  tidy() {
    const { stdout, code } = this.root.call(buildCall('tidy-updates', { run: STAGED_RUN }));
    return LXD_STEP_CATALOG.readStep({ call: { kind: 'tidy-updates' } }, stdout, code).note;
  }

  /** Returns apt's answer as `status` gets it. */
  readUpdates() {
    const { stdout } = this.root.call(buildPendingUpdatesCall('nonce', 'all'));
    return parseHostUpdates(parseFrame(stdout, 'nonce').value.parts).apt;
  }

  /** Returns the version that the running daemon was started from. */
  readRunningVersion(): string {
    return this.must(`'./${DAEMON} (deleted)'`);
  }
}
