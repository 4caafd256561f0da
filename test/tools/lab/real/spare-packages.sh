# A layer with Debian packages in /opt/lab/spare, which a test can install on a member without a network.
# shellcheck shell=bash
SPARE_LAYER=$(cache_of spare-packages "$HERE"/real/{debian-root,spare-packages}.sh)

download_spare_packages() (
  local work=$1.work
  rm -rf --one-file-system "$work"
  mkdir -p "$1/opt/lab/spare" "$work"/{upper,work,root}
  trap 'rm -rf --one-file-system "$work"' EXIT
  unshare --mount --propagation private --pid --fork --kill-child bash -ec '
    mount -t overlay -o "lowerdir=$1,upperdir=$2/upper,workdir=$2/work" disk "$2/root"
    cd "$2/root"
    touch etc/hosts
    for path in dev etc/resolv.conf etc/hosts etc/apt/apt.conf.d; do mount --bind -o ro "/$path" "$path"; done
    chroot . sh -ec "apt-get update -q; apt-get install -qyd --reinstall --no-install-recommends nftables sqlite3"' \
    bash "$MEMBER_ROOT" "$work" > "$work.log" 2>&1 || fail "the packages could not be downloaded: see $work.log"
  rm "$work.log"
  mv "$work"/upper/var/cache/apt/archives/*.deb "$1/opt/lab/spare/"
)
