/** A package repository on a member, which has no network. */
import type { Lab } from '../../../tools/lab/lab.ts';

const REPOSITORY = '/opt/lab/spare';

/** Makes the packages in /opt/lab/spare the only ones that apt knows. */
export async function offerPackages(lab: Lab, member: string): Promise<void> {
  await lab.must(
    member,
    `set -e; cd ${REPOSITORY}; for file in *.deb; do dpkg-deb -f $file; echo "Filename: ./$file"
      echo "Size: $(stat -c %s $file)"; echo "SHA256: $(sha256sum <$file | cut -c 1-64)"; echo; done >Packages
    rm -f /etc/apt/sources.list.d/*; echo 'deb [trusted=yes] file:${REPOSITORY} ./' >/etc/apt/sources.list; apt-get update -qq`,
  );
}

/**
 * Offers installed packages again under a later version, with their own files and maintainer scripts, because Debian
 * has only one build per release. Returns that version.
 */
export async function offerRebuild(
  lab: Lab,
  member: string,
  names: readonly string[],
  suffix: string,
): Promise<string> {
  const old = await readVersion(lab, member, names[0] ?? '');
  await lab.must(
    member,
    String.raw`set -e; for name in ${names.join(' ')}; do
      work=$(mktemp -d); chmod 755 $work; mkdir $work/DEBIAN
      dpkg -L $name | grep '^/[^.]' | tar -c --no-recursion --ignore-failed-read -T - 2>/dev/null | tar -x -C $work
      for file in /var/lib/dpkg/info/$name.*; do cp $file $work/DEBIAN/$(echo $file | sed 's/.*[.]//'); done
      rm $work/DEBIAN/list
      dpkg -s $name | sed -E '/^(Status|Config-Version|Conffiles):|^ \//d' |
        awk -v old='${old}' '{ at = index($0, old) } at { $0 = substr($0, 1, at - 1) old "${suffix}" substr($0, at + length(old)) } 1' >$work/DEBIAN/control
      dpkg-deb -Znone -b $work ${REPOSITORY} >/dev/null; rm -r $work
    done`,
  );
  await offerPackages(lab, member);
  return old + suffix;
}

export function readVersion(lab: Lab, member: string, name: string): Promise<string> {
  return lab.must(member, `dpkg-query -W -f '\${Version}' ${name}`);
}
