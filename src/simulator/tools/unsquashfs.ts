/** `unsquashfs` 4.5 on the rehearsal's own snap files: what is named is unpacked, what is not in there is passed over without a word. */
import { done, failed } from './answer.ts';
import type { Answer, Call, ToolContext } from './answer.ts';

export function unsquashfs({ snaps }: ToolContext, { argv }: Call): Answer {
  const plain: string[] = [];
  const flags = new Set<string>();
  let folder = 'squashfs-root';
  for (let index = 0; index < argv.length; index += 1) {
    const word = argv[index] ?? '';
    if (word === '-d' || word === '-dest') folder = argv[(index += 1)] ?? '';
    else if (word.startsWith('-')) flags.add(word);
    else plain.push(word);
  }
  const [file = '', ...wanted] = plain;
  if (snaps.size(file) === 0) return failed(`Could not open ${file}, because No such file or directory`);
  const build = snaps.identify(file);
  if (build === null) return failed(`FATAL ERROR: Can't find a valid SQUASHFS superblock on ${file}`);
  if (flags.has('-l'))
    return done(
      snaps
        .contents(build)
        .map((name) => `${folder}/${name}\n`)
        .join(''),
    );
  const names = snaps.contents(build).filter((name) => wanted.length === 0 || wanted.includes(name));
  for (const name of names) {
    const place = `${folder}/${name}`;
    if (snaps.size(place) > 0 && !flags.has('-f') && !flags.has('-force')) {
      const taken = place.slice(0, place.lastIndexOf('/'));
      return failed(`\nFATAL ERROR: dir_scan: failed to make directory ${taken}, because File exists`);
    }
    snaps.unpack(build, name, place);
  }
  if (flags.has('-q') || flags.has('-quiet')) return done();
  const files = String(names.length);
  return done(
    `Parallel unsquashfs: Using 2 processors\n${files} inodes (${files} blocks) to write\n\n\ncreated ${files} files\n`,
  );
}
