/** A local apt repository on real members, which have no network. */
import type { Packaging } from '../../../src/domain/observation/packaging.ts';
import type { Lab } from '../../tools/lab/lab.ts';

const REPOSITORY = '/opt/lab/newer';

/** With `copy:`, apt downloads a package into its archives as it does from a mirror. */
const INDEX = String.raw`mkdir -p ${REPOSITORY} && cd ${REPOSITORY} && for file in *.deb; do
    dpkg-deb -f $file; echo "Filename: ./$file"; echo "Size: $(stat -c %s $file)"
    echo "SHA256: $(sha256sum <$file | cut -c 1-64)"; echo
  done >Packages
  rm -f /etc/apt/sources.list.d/*; echo 'deb [trusted=yes] copy:${REPOSITORY} ./' >/etc/apt/sources.list`;

function onAll(lab: Lab, command: string): Promise<readonly string[]> {
  return Promise.all(lab.members.map(({ name }) => lab.must(name, command)));
}

/** Offers the packages that the member's layer has: Incus 7.0, and the package `incus` of 6.0 with its dependencies. */
export async function offerIncus7(lab: Lab): Promise<void> {
  await onAll(lab, `${INDEX}; apt-get update -qq`);
}

/** Installs the package `incus`, as most operators do. It depends on the exact version of `incus-base`. */
export async function installFullIncus(lab: Lab, members: readonly string[]): Promise<void> {
  const install = `v=$(dpkg-query -W -f '\${Version}' incus-base)
    if apt-cache depends incus=$v | grep -q incus-agent; then agent=incus-agent=$v; fi
    apt-get install -qy --no-install-recommends incus=$v $agent`;
  await Promise.all(members.map((member) => lab.must(member, install)));
}

/**
 * Debian keeps one build per release, so an update without a schema change is the installed files and maintainer scripts
 * with `suffix` after the version. An empty suffix offers the installed version. The members' lists are not updated.
 */
export async function offerRebuild(lab: Lab, pkg: Packaging, ...suffixes: readonly string[]): Promise<void> {
  await Promise.all(
    lab.members.map(async ({ name }) => {
      const installed = await lab.must(name, `dpkg-query -W -f '\${Version}' ${pkg.package}`);
      await offerVersions(lab, name, pkg, ...suffixes.map((suffix) => installed + suffix));
    }),
  );
}

/** Like `offerRebuild`, on one member and with whole versions, such as `1:6.0.4-ubuntu24.04-202612040404`. */
export async function offerVersions(
  lab: Lab,
  member: string,
  pkg: Packaging,
  ...versions: readonly string[]
): Promise<void> {
  await lab.must(
    member,
    String.raw`set -e; mkdir -p ${REPOSITORY}; rm -f ${REPOSITORY}/incus*_7*.deb
    for name in $(${formatListCommand(pkg)} | cut -d' ' -f2); do
      version=$(dpkg-query -W -f '$'{Version} $name); root=$(mktemp -d -p /var/tmp); chmod 755 $root; mkdir $root/DEBIAN
      dpkg -L $name | grep '^/.' | tar -c --no-recursion --ignore-failed-read -T - 2>/dev/null | tar -x -C $root
      for file in /var/lib/dpkg/info/$name.*; do case $file in *.list) ;; *) cp $file $root/DEBIAN/$(echo $file | sed 's/.*[.]//') ;; esac; done
      for offered in ${versions.map((version) => `'${version}'`).join(' ')}; do
        dpkg -s $name | awk -v old=$version -v new=$offered '/^(Status|Conffiles|Config-Version):|^ \// { next }
          { for (; at = index($0, old); $0 = substr($0, at + length(old))) printf "%s%s", substr($0, 1, at - 1), new; print }' >$root/DEBIAN/control
        dpkg-deb -Znone -b $root ${REPOSITORY} >/dev/null
      done
      rm -r $root
    done
    ${INDEX}`,
  );
}

/** Returns a line with the status, name and version of each installed package of the product, per member. */
export function listPackages(lab: Lab, pkg: Packaging): Promise<readonly string[]> {
  return onAll(lab, formatListCommand(pkg));
}

function formatListCommand({ product }: Packaging): string {
  return `dpkg-query -W -f '\${db:Status-Abbrev}\${Package} \${Version}\\n' '${product.toLowerCase()}*' | grep ^i`;
}
