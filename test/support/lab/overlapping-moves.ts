/**
 * Makes a user's move overlap with another one, on real Incus members with a `dir` pool. The daemon deletes the source
 * without a lock, and a second move that arrives between the files and the volume's row copies an empty directory. That gap
 * lasts milliseconds, so programs that the daemon runs hold it open.
 */
import type { Lab } from '../../tools/lab/lab.ts';

const HOLD = 'while [ -e "$held" ]; do sleep 0.1; done';

/** The daemon's PATH has /usr/sbin before /usr/bin. It runs chattr if it could not delete everything, and then tries again. */
const WRAPPERS = {
  rsync: `for armed in /run/race/*.armed; do
  name=$(basename "$armed" .armed) held=/run/race/$name.transfer
  case $* in *"/containers/$name/"*) case $* in *--server*) ;; *) mv "$armed" "$held"; ${HOLD} ;; esac ;; esac
done
exec /usr/bin/rsync "$@"`,
  chattr: `held=/run/race/$(basename "$3").deletion
umount "$3/metadata.yaml" && rm "$3/metadata.yaml" && touch "$held"
${HOLD}`,
};

export interface Overlap {
  readonly name: string;
  /** The target of the first move, which has the data. */
  readonly dataOn: string;
  /** The target of the user's move. */
  readonly recordedOn: string;
}

/** Holds the next move of each of these stopped containers, until `overlapNextMove` takes it up. */
export async function holdMoves(lab: Lab, names: readonly string[]): Promise<void> {
  for (const { name: member } of lab.members) {
    for (const [program, script] of Object.entries(WRAPPERS)) {
      const path = `/usr/sbin/${program}`;
      await lab.must(member, `cat >${path} <<'END'\n#!/bin/sh\n${script}\nEND\nchmod +x ${path}`);
    }
    const arm = '[ ! -e /var/lib/incus/containers/$name ] || touch /run/race/$name.armed';
    await lab.must(member, `mkdir -p /run/race; for name in ${names.join(' ')}; do ${arm}; done`);
  }
}

/** Waits for a held move, and moves the same container to the third member, which must not be the database leader. */
export async function overlapNextMove(lab: Lab): Promise<Overlap> {
  const members = lab.members.map(({ name }) => name);
  const { source, name } = await awaitHeldMove(lab, members);
  const holders = `SELECT 'on:' || nodes.name FROM storage_volumes v JOIN nodes ON nodes.id = node_id WHERE v.name = '${name}'`;
  let dataOn: string | undefined;
  await lab.waitUntil('the target has a volume', async () => {
    const rows = await lab.runSql(source, holders, 'incus admin');
    dataOn = members.find((member) => member !== source && rows.includes(`on:${member}`));
    return dataOn !== undefined;
  });
  const recordedOn = members.find((member) => member !== source && member !== dataOn) ?? '';
  const signal = (what: string) => lab.must(recordedOn, `systemctl kill --kill-whom=main -s ${what} incus`);
  const file = `/var/lib/incus/containers/${name}/metadata.yaml`;

  // The user's move reads the old location, and then waits for its target.
  await signal('STOP');
  const request = `incus query -X POST -d '{"migration":true}' '/1.0/instances/${name}?target=${recordedOn}'`;
  const { id } = JSON.parse(await lab.must(source, request));
  await lab.must(source, `mount --bind ${file} ${file} && rm /run/race/${name}.transfer`);
  await lab.must(source, `timeout 60 sh -c 'until [ -e /run/race/${name}.deletion ]; do sleep 0.1; done'`);
  await signal('CONT');
  await lab.must(source, `incus query /1.0/operations/${id}/wait && rm /run/race/${name}.deletion`);
  return { name, dataOn: dataOn ?? '', recordedOn };
}

async function awaitHeldMove(lab: Lab, members: readonly string[]): Promise<{ source: string; name: string }> {
  const held = { source: '', name: '' };
  await lab.waitUntil('a move is held', async () => {
    for (const source of members) {
      const name = /^(.+)\.transfer$/m.exec(await lab.must(source, 'ls /run/race'))?.[1];
      if (name !== undefined) Object.assign(held, { source, name });
    }
    return held.name !== '';
  });
  return held;
}
