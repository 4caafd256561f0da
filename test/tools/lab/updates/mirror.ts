/** Connects real members to the apt mirror on the lab's bridge, and fills it. host/mirror.sh runs the server. */
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import type { Machines } from '../machines.ts';
import { requireLabScript } from '../shell.ts';
import type { DummyPackage } from './dummy-packages.ts';

/** `release` and `security` are Debian's signed suites, and `lab` has the dummy packages. */
export type Suite = 'release' | 'security' | 'lab';

const SIGNED = '[signed-by=/usr/share/keyrings/debian-archive-keyring.gpg target=Packages by-hash=no]';
const SOURCES = '/etc/apt/sources.list.d';

export function runOnAll(lab: Machines, command: string): Promise<readonly string[]> {
  return Promise.all(lab.members.map(({ name }) => lab.must(name, command)));
}

export async function startMirror(lab: Machines): Promise<Mirror> {
  if (lab.kind !== 'real' && lab.kind !== 'grub')
    throw new Error('host updates need real members; start them with: npm run lab real');
  return new Mirror(lab, (await requireLabScript(lab.place, ['mirror'])).trim());
}

export class Mirror {
  readonly #lab: Machines;
  readonly #url: string;
  readonly #dummyDir: string;

  constructor(lab: Machines, url: string) {
    this.#lab = lab;
    this.#url = url;
    this.#dummyDir = join(lab.place.dir, 'mirror/lab');
  }

  /** Adds suites to the members' sources, removes the sources that they cannot reach, and updates their lists. */
  async addSources(...suites: readonly Suite[]): Promise<void> {
    const sources: Readonly<Record<Suite, string>> = {
      release: `${SIGNED} ${this.#url}/debian trixie main`,
      security: `${SIGNED} ${this.#url}/debian-security trixie-security main`,
      lab: `[trusted=yes target=Packages] ${this.#url}/lab ./`,
    };
    // Members like Ubuntu have the release suite from the start, under Ubuntu's name.
    const added = suites.filter((suite) => suite !== 'release' || !this.#lab.isLikeUbuntu());
    const commands = [
      `rm -f /etc/apt/sources.list ${SOURCES}/backports.list`,
      ...added.map((suite) => `echo 'deb ${sources[suite]}' >${SOURCES}/mirror-${suite}.list`),
      'apt-get update -qq --error-on=any',
    ];
    await runOnAll(this.#lab, commands.join(' && '));
  }

  /** Fetches Debian's files that this command of apt-get would download on any member. */
  async fetchFilesFor(command: string): Promise<void> {
    const uris = (await runOnAll(this.#lab, `apt-get -qq --print-uris ${command}`)).join('\n');
    const paths =
      uris
        .replaceAll('ubuntu/pool/main/', 'debian/pool/main/')
        .replaceAll('ubuntu/pool/updates/', 'debian-security/pool/updates/')
        .match(/debian(?:-security)?\/pool\/[^']+/g) ?? [];
    await requireLabScript(this.#lab.place, ['fetch', ...new Set(paths.map(decodeURIComponent))]);
  }

  /** Installs packages on every member. */
  async install(...names: readonly string[]): Promise<void> {
    const command = `install --no-install-recommends ${names.join(' ')}`;
    await this.fetchFilesFor(command);
    await runOnAll(this.#lab, `DEBIAN_FRONTEND=noninteractive apt-get -qy ${command}`);
  }

  /** Returns a version that is higher than that of every dummy package so far. */
  getNextVersion(): number {
    const versions = this.#listFiles().map((file) => Number(/_(\d+)_/.exec(file)?.[1]));
    return Math.max(0, ...versions) + 1;
  }

  /** Like Debian's archive, the mirror drops the earlier versions of these packages. */
  publish(...packages: readonly DummyPackage[]): void {
    for (const dummy of packages) {
      const earlier = this.#listFiles().filter((file) => file.startsWith(`${dummy.name}_`));
      for (const file of earlier) rmSync(join(this.#dummyDir, file));
    }
    this.add(...packages);
  }

  /** Keeps the earlier versions. */
  add(...packages: readonly DummyPackage[]): void {
    for (const dummy of packages) this.#build(dummy);
    const records = this.#listFiles().map((file) => this.#formatRecord(file));
    const index = join(this.#dummyDir, 'Packages');
    const earlierMs = statSync(index, { throwIfNoEntry: false })?.mtimeMs ?? 0;
    writeFileSync(index, records.join('\n'));
    // HTTP compares whole seconds, and apt would keep an index of the same second.
    const modified = new Date(Math.max(Date.now(), earlierMs + 1000));
    utimesSync(index, modified, modified);
  }

  #listFiles(): readonly string[] {
    return readdirSync(this.#dummyDir).filter((file) => file.endsWith('.deb'));
  }

  #build({ name, version, depends = [], files = {} }: DummyPackage): void {
    const control = [
      `Package: ${name}`,
      `Version: ${version}`,
      'Architecture: all',
      'Maintainer: lab <lab@example.com>',
      ...(depends.length === 0 ? [] : [`Depends: ${depends.join(', ')}`]),
      'Description: dummy package of the lab',
    ];
    // dpkg makes a package disappear if it has no file of its own.
    const contents = { ...files, [`usr/share/lab/${name}`]: '', 'DEBIAN/control': `${control.join('\n')}\n` };
    const work = mkdtempSync(join(this.#lab.place.dir, 'package-'));
    const root = join(work, 'root');
    for (const [path, content] of Object.entries(contents)) {
      mkdirSync(dirname(join(root, path)), { recursive: true });
      const isScript = typeof content === 'string' && content.startsWith('#!');
      writeFileSync(join(root, path), content, { mode: isScript ? 0o755 : 0o644 });
    }
    execFileSync('dpkg-deb', ['--root-owner-group', '-Zgzip', '--build', root, this.#dummyDir]);
    rmSync(work, { recursive: true });
  }

  #formatRecord(file: string): string {
    const path = join(this.#dummyDir, file);
    const bytes = readFileSync(path);
    const control = execFileSync('dpkg-deb', ['--field', path], { encoding: 'utf8' });
    const sha256 = createHash('sha256').update(bytes).digest('hex');
    return `${control}Filename: ./${file}\nSize: ${bytes.length}\nSHA256: ${sha256}\n`;
  }
}
