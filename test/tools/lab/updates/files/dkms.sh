#!/bin/sh
# Registers a module for each directory /usr/src/NAME-dkms. Like DKMS, it succeeds without building any if the kernel's
# headers are missing. A build fails if the headers list the module as incompatible.
# usage: dkms autoinstall -k RELEASE
while [ $# -gt 1 ]; do shift; done
headers=/usr/src/linux-headers-$1
[ -d "/lib/modules/$1" ] || exit 0
: > "/lib/modules/$1/modules.dep"
if [ ! -d "$headers" ]; then
  echo "Automatic installation of modules for kernel $1 was skipped since the kernel headers for this kernel do not seem to be installed."
  exit 0
fi
for source in /usr/src/*-dkms; do
  [ -d "$source" ] || continue
  module=$(basename "$source" -dkms)
  if grep -qx "$module" "$headers/incompatible"; then
    echo "Error! Bad return status for module build on kernel: $1 ($(uname -m))" >&2
    echo "Consult /var/lib/dkms/$module/1/build/make.log for more information." >&2
    exit 10
  fi
  echo "updates/dkms/$module.ko.xz:" >> "/lib/modules/$1/modules.dep"
done
