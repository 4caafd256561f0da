# Configures real members as an Ubuntu 24.04 server, with Debian 13's packages in a layer above those of the packaging.
# shellcheck shell=bash
PACKAGING_LAYERS=$LAYERS
UBUNTU_LAYER=$(cache_of "ubuntu-$PACKAGING" <(echo "$PACKAGING_LAYERS") "$HERE/real/ubuntu/install.sh")
LAYERS=$UBUNTU_LAYER:$PACKAGING_LAYERS
UBUNTU_ARCHIVE=$LAB/mirror/ubuntu
REBUILT_PACKAGES=$UBUNTU_LAYER/opt/lab/rebuilt

prepare_system() { build_once "$UBUNTU_LAYER" "a member like an Ubuntu server" build_ubuntu_layer; }

build_ubuntu_layer() (
  local work=$1.work
  rm -rf --one-file-system "$work"
  mkdir -p "$1" "$work"/{work,root}
  trap 'rm -rf --one-file-system "$work"' EXIT
  # The packages write to apt.conf.d, so this machine's settings for its mirror cannot be mounted over it.
  apt-config dump Acquire | grep -E '^Acquire::https?::' > "$work/apt.conf" || true
  unshare --mount --propagation private --pid --fork --kill-child bash -ec '
    mount -t overlay -o "lowerdir=$1,upperdir=$2,workdir=$3/work" disk "$3/root"
    cd "$3/root"
    mount -t proc proc proc
    mount -t tmpfs run run
    cp "$3/apt.conf" "$4" run/
    touch etc/hosts
    for path in dev etc/resolv.conf etc/hosts; do mount --bind -o ro "/$path" "$path"; done
    APT_CONFIG=/run/apt.conf chroot . sh /run/install.sh' \
    bash "$PACKAGING_LAYERS" "$1" "$work" "$HERE/real/ubuntu/install.sh" > "$work.log" 2>&1 ||
    fail "the packages could not be installed: see $work.log"
  rm "$work.log"
)

# Publishes the archive without updates. The release pocket is Debian's release suite.
start_system() {
  (start_mirror > /dev/null) # in a subshell, or wait_jobs would wait for the server
  mkdir -p "$UBUNTU_ARCHIVE/pool"
  ln -sfn "$MIRROR_CACHE/debian/pool/main" "$UBUNTU_ARCHIVE/pool/main"
  ln -sfn "$MIRROR_CACHE/debian-security/pool/updates" "$UBUNTU_ARCHIVE/pool/updates"
  ln -sfn "$REBUILT_PACKAGES" "$UBUNTU_ARCHIVE/pool/rebuilt"
  publish_suite noble < "$(index_of "$MIRROR_CACHE/debian/dists/trixie")"
  xz < /dev/null | publish_suite noble-security
  xz < /dev/null | publish_suite noble-updates
}

# As on Ubuntu, a security update is in both pockets, unless -updates has a later version.
publish_month() {
  { print_security_updates; print_records 'sudo_*+ubuntu1'; } | xz -1 | publish_suite noble-security
  {
    print_security_updates
    print_records 'systemd_*' 'netplan.io_*'
    print_records 'sudo_*+ubuntu2' 'hostname_*' | sed '/^Version: /a Phased-Update-Percentage: 10'
  } | xz -1 | publish_suite noble-updates
}

# apt takes the rebuilt glibc only if Debian has no newer one. Debian's sudo would be above both rebuilt versions.
print_security_updates() {
  xzcat "$(index_of "$MIRROR_CACHE/debian-security/dists/trixie-security")" | awk -v RS= -v ORS='\n\n' '$2 != "sudo"'
  print_records 'glibc_*'
}

print_records() { # SOURCE_VERSION_PATTERN...
  local pattern file
  for pattern; do
    # shellcheck disable=SC2231 # The pattern is expanded on purpose.
    for file in "$REBUILT_PACKAGES"/$pattern/*.deb; do
      dpkg-deb --field "$file"
      printf 'Filename: pool/rebuilt/%s\nSize: %s\nSHA256: %s\n\n' "${file#"$REBUILT_PACKAGES/"}" "$(stat -c %s "$file")" "$(hash_of < "$file")"
    done
  done
}

index_of() { echo "$1/main/binary-$(dpkg --print-architecture)/Packages.xz"; }
hash_of() { sha256sum | cut -d' ' -f1; }

# Reads a compressed index. Ubuntu's Release files have no Valid-Until, and pad the hour with a space.
publish_suite() { # SUITE
  local suite=$UBUNTU_ARCHIVE/dists/$1 index
  index=$(index_of "$suite")
  mkdir -p "${index%/*}"
  cat > "$index"
  cat > "$suite/Release" << END
Origin: Ubuntu
Label: Ubuntu
Suite: $1
Version: 24.04
Codename: noble
Date: $(LC_ALL=C date -u '+%a, %d %b %Y %k:%M:%S UTC')
Architectures: $(dpkg --print-architecture)
Components: main
SHA256:
 $(xzcat "$index" | hash_of) $(xz --robot --list "$index" | awk '$1 == "totals" { print $5 }') $(index_of . | sed 's/^..//; s/.xz$//')
 $(hash_of < "$index") $(stat -c %s "$index") ${index#"$suite/"}
END
}

configure_system() { # MEMBER UPPER_LAYER
  local suites
  cp -R "$HERE/real/ubuntu/etc" "$2/"
  install -D -m 600 /dev/stdin "$2/etc/netplan/50-lab.yaml" << END
network:
  version: 2
  ethernets:
    eth0: {}
  bridges:
    br0:
      interfaces: [eth0]
      addresses: [$(ip_of "$1")/24]
END
  mkdir -p "$2/etc/apt/sources.list.d" "$2/var/lib/apt/periodic"
  for suites in 'noble noble-updates' noble-security; do
    printf 'Types: deb\nURIs: %s\nSuites: %s\nComponents: main\nTrusted: yes\n\n' "http://$NET.254:$MIRROR_PORT/ubuntu/" "$suites"
  done > "$2/etc/apt/sources.list.d/ubuntu.sources"
  # apt's timers run, but find today's work done. Otherwise a test's result would depend on the time of day.
  touch "$2"/var/lib/apt/periodic/{update,upgrade}-stamp
}
