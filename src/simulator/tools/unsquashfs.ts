/**
 * A fake `unsquashfs` 4.5 for the simulator's snap files. It extracts the named paths and silently skips those that the
 * snap does not contain.
 */
import { toolOutput, toolError } from './tool.ts';
import type { ToolResult, ToolCall, ToolContext } from './tool.ts';
import { parseToolArgs } from './tool-args.ts';

export function unsquashfs({ snaps }: ToolContext, { argv }: ToolCall): ToolResult {
  const { positional, flags, values } = parseToolArgs(argv, ['-d']);
  const folder = values.get('-d') ?? 'squashfs-root';
  const [file = '', ...wanted] = positional;
  if (snaps.size(file) === 0) return toolError(`Could not open ${file}, because No such file or directory`);
  const build = snaps.identify(file);
  if (build === null) return toolError(`FATAL ERROR: Can't find a valid SQUASHFS superblock on ${file}`);
  if (flags.has('-l'))
    return toolOutput(
      snaps
        .contents(build)
        .map((name) => `${folder}/${name}\n`)
        .join(''),
    );
  const names = snaps.contents(build).filter((name) => wanted.length === 0 || wanted.includes(name));
  for (const name of names) {
    const target = `${folder}/${name}`;
    if (snaps.size(target) > 0) {
      const existingDir = target.slice(0, target.lastIndexOf('/'));
      return toolError(`\nFATAL ERROR: dir_scan: failed to make directory ${existingDir}, because File exists`);
    }
    snaps.unpack(build, name, target);
  }
  const files = String(names.length);
  return toolOutput(
    `Parallel unsquashfs: Using 2 processors\n${files} inodes (${files} blocks) to write\n\n\ncreated ${files} files\n`,
  );
}
