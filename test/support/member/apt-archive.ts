/** Suites with release files for an `AptMember`, as Debian, Ubuntu and vendors publish them. */
import { createHash } from 'node:crypto';
import type { AptMember } from './apt-member.ts';

export interface Suite {
  /** The directory below the member's, which has the packages' files through a link. */
  readonly site: string;
  readonly name: string;
  readonly release?: Readonly<Record<string, string>>;
  /** The records of each architecture's index. */
  readonly indexes: Readonly<Record<string, readonly string[]>>;
}

export function publishSuite({ root }: AptMember, { site, name, release = {}, indexes }: Suite): void {
  const files = Object.entries(indexes).map(([architecture, records]) => {
    const [path, content] = [`main/binary-${architecture}/Packages`, records.map((record) => `${record}\n`).join('')];
    root.put(`${site}/dists/${name}/${path}`, content.replaceAll('Filename: ./', 'Filename: pool/'));
    const index = root.read(`${site}/dists/${name}/${path}`);
    return ` ${createHash('sha256').update(index).digest('hex')} ${index.length} ${path}`;
  });
  const fields = {
    Origin: site,
    Suite: name,
    Codename: name,
    Date: 'Mon, 05 Jan 2026  8:30:00 UTC',
    Architectures: Object.keys(indexes).join(' '),
    Components: 'main',
    ...release,
  };
  const lines = [...Object.entries(fields).map(([field, value]) => `${field}: ${value}`), 'SHA256:', ...files];
  root.put(`${site}/dists/${name}/Release`, `${lines.join('\n')}\n`);
  if (!root.has(`${site}/pool`)) root.link(`${site}/pool`, root.at('repository'));
}

/** Writes a file of sources, in the format that its name calls for. In deb822, each group of suites is a paragraph. */
export function writeSources(
  { root }: AptMember,
  file: string,
  site: string,
  groups: readonly (readonly string[])[],
): void {
  const uri = `copy:${root.at(site)}`;
  const entries = file.endsWith('.sources')
    ? groups.map(
        (suites) =>
          `# ${site}\nTypes: deb\nURIs: ${uri}\nSuites: ${suites.join(' ')}\nComponents: main\nTrusted: yes\n`,
      )
    : groups.flat().map((suite) => `# deb-src ${uri} ${suite} main\ndeb [trusted=yes] ${uri} ${suite} main\n`);
  root.put(`etc/apt/sources.list.d/${file}`, entries.join('\n'));
}
