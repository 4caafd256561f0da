/**
 * The lines of the shell commands that bring an instance's record and its local disk together again. The API has no
 * request for that, so they write the daemon's tables. They delete no data, and may be pasted late or twice.
 */
import { fromProcessName } from '../domain/cluster/instances.ts';
import type { Packaging } from '../domain/observation/packaging.ts';
import type { DiskCommand, VolumeTarget } from '../domain/remediation/shell-command.ts';
import { formatDaemonPid, locate, quote } from './shell-fragments.ts';

type CommandOf<K extends DiskCommand['of']> = DiskCommand & { readonly of: K };
type Lines = { readonly [K in DiskCommand['of']]: (command: CommandOf<K>, pkg: Packaging) => string };

export const DISK_COMMAND_LINES: Lines = {
  'show-disk': formatShow,
  'set-disk-aside': formatSetAside,
  'adopt-disk': formatAdoption,
};

const HAS_DATA = '{ [ -n "$(ls "$v/rootfs" 2>/dev/null)" ] || [ -e "$v/root.img" ]; }';
const IS_STOPPED = 'i | grep -qF \\"status\\":\\ \\"Stopped\\" || no "$5 is not stopped"';

function formatShow(command: CommandOf<'show-disk'>, pkg: Packaging): string {
  const newest = 'find "$v" -type f -printf "%TY-%Tm-%Td %TH:%TM %P\\n" | sort | tail -n 10';
  return formatScript(command, pkg, ['du -sh "$v"', 'du -s --inodes "$v"', newest]);
}

/** The deletion of the row is the guard for the rest: it requires that the copy to keep still has its row. */
function formatSetAside(command: CommandOf<'set-disk-aside'>, pkg: Packaging): string {
  const { id, keptId, isDirectory, isEmpty, recordedOn } = command;
  const moveFiles = [
    `s=$p/set-aside-${id}`,
    'rmdir "$v" 2>/dev/null || :',
    'for k in $f $f-snapshots; do if [ -e "$p/$k/$3" ]; then mkdir -pm 700 "$s"; mv -T "$p/$k/$3" "$s/$k"; echo "Kept in /${s#/proc/*/root/}/$k"; fi; done',
  ];
  const steps = [
    'i | grep -qF "\\"location\\": \\"$6\\"" || no "$5 is not recorded on $6"',
    '! grep -qszE "/$3/qemu.pid$|/containers $3 *$" /proc/[0-9]*/cmdline || no "$5 runs here"',
    ...(isEmpty ? [`! ${HAS_DATA} || no "this copy is not empty"`] : []),
    formatWrite(`DELETE FROM storage_volumes WHERE id=${id} AND ${keptId} IN (SELECT id FROM storage_volumes)`, pkg),
    'for k in $f $f-snapshots snapshots; do [ ! -L "$d/$k/$3" ] || rm "$d/$k/$3"; done',
    ...(isDirectory ? moveFiles : []),
  ];
  return `${formatScript(command, pkg, steps)} ${quote(recordedOn)}`;
}

/** It changes the record only if this is the instance's only volume. */
function formatAdoption(command: CommandOf<'adopt-disk'>, pkg: Packaging): string {
  const { id, isDirectory } = command;
  const select = (column: string): string => `(SELECT ${column} FROM storage_volumes WHERE id=${id})`;
  const others = `SELECT 1 FROM storage_volumes v WHERE v.id<>${id} AND v.type IN (0,3) AND v.name=instances.name AND v.project_id=instances.project_id`;
  const update = `UPDATE instances SET node_id=${select('node_id')} WHERE name=${select('name')} AND project_id=${select('project_id')} AND NOT EXISTS (${others})`;
  return formatScript(command, pkg, [
    IS_STOPPED,
    ...(isDirectory ? [`${HAS_DATA} || no "this copy is empty"`] : []),
    formatWrite(update, pkg),
  ]);
}

function formatWrite(statement: string, pkg: Packaging): string {
  return `${locate('admin', pkg)} sql global "${statement}" | grep -qx "Rows affected: 1" || no "the volumes have changed"`;
}

/**
 * The steps run only on the volume's member. They get its directory as `$v`, and `i` prints the instance. The snap's
 * pools are mounted only in the daemon's namespace.
 */
function formatScript(target: VolumeTarget, pkg: Packaging, steps: readonly string[]): string {
  const { project, name } = fromProcessName(target.name);
  const query = `${locate('client', pkg)} query`;
  const prelude = [
    'no() { echo "Nothing was changed: $1. Run status again."; exit 1; }',
    `u="local:/1.0/instances/$5?project=$4"; i() { ${query} "$u"; }`,
    `${query} local:/1.0 | grep -qF "\\"server_name\\": \\"$1\\"" || no "this is not $1"`,
    `d=/proc/${formatDaemonPid(pkg)}/root${pkg.dataDir}; f=${target.folder}`,
    'p=$d/storage-pools/$2; v=$p/$f/$3',
  ];
  const words = [target.member, target.pool, target.name, project, name].map(quote);
  return `sudo sh -ec '${[...prelude, ...steps].join('; ')}' - ${words.join(' ')}`;
}
