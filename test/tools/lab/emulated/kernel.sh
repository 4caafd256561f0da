# A kernel update for a guest. QEMU always boots the image's kernel, so kexec takes the place of the boot loader.
# shellcheck shell=bash
KERNEL_UPDATE=$(cache_of kernel-update "$HERE/emulated/kernel.sh")

install_kernel() { # MEMBER
  build_once "$KERNEL_UPDATE" 'a kernel update' download_kernel
  tar -c -C "$KERNEL_UPDATE" . -C "$HERE/emulated" install-kernel.sh -C guest init |
    on "$1" sh -c 'mkdir -p /var/tmp/kernel && tar -x -C /var/tmp/kernel && bash /var/tmp/kernel/install-kernel.sh'
}

# Downloads the small cloud kernel of the backports, with the dependencies that the guests lack.
# The last argument keeps apt from also updating the large generic kernel.
download_kernel() { # DIRECTORY
  local script
  mkdir -p "$1"
  script="export APT_CONFIG=\$MMDEBSTRAP_APT_CONFIG
    image=\$(apt-cache -t trixie-backports depends linux-image-cloud-amd64 | grep -o 'linux-image-[0-9].*')
    apt-get install -qy --download-only --no-install-recommends -o Dir::Cache::Archives='$1' -o APT::Sandbox::User=root \
      -o Dir::State::status='$GUEST_ROOT/var/lib/dpkg/status' -t trixie-backports \$image kexec-tools linux-image-amd64-"
  mmdebstrap --quiet --mode=root --variant=extract --include=debian-archive-keyring --extract-hook="$script" --format=null trixie /dev/null \
    "$(source_of trixie)" "$(source_of trixie-backports)" >&2
}
