# Version $target_revision of the product's Debian packages, as staged for an upgrade. apt works on its own copy of the
# package lists, so a later `apt-get update` cannot change what an approved upgrade installs.
. lib/upgrade-paths.sh

# Outside the staging directory, which apt's unprivileged download user cannot enter.
APT_DIR="$ROOT/var/cache/lockstep-apt"
APT_OPTIONS="-o Dir::State::Lists=$APT_DIR/lists -o Dir::Cache=$APT_DIR -o Dir::Cache::Archives=$APT_DIR/archives"
APT_INSTALL='install -qy --no-remove --fix-broken --allow-downgrades'
# The output of the last command of exec_apt.
APT_LOG="$STAGING_DIR/apt.log"
# NAME=VERSION of the other packages that the upgrade installs. After an interrupted installation, apt adds no missing
# dependency to a request, so the request must name them.
APT_DEPENDENCIES="$STAGING_DIR/dependencies"
STAGED_DAEMON="$STAGING_DIR/read/bin/lxd"

# exec_apt ARGUMENT...: call it in a subshell. It takes no lock, so it is only for commands that install nothing.
exec_apt() {
  # shellcheck disable=SC2086 # The options are split on purpose.
  umask 022 && cd "$APT_DIR/archives" && exec apt-get $APT_OPTIONS -o Debug::NoLocking=1 "$@" >"$APT_LOG" 2>&1
}

# print_apt_error LOG: prints the first error of the log's last command. dpkg only says that a script has failed, so the
# script's last two lines come before that. A kernel's later hooks can follow the one that has failed, so the errors of
# DKMS and run-parts take their place.
print_apt_error() {
  awk '
    function quote() { return causes == "" ? earlier latest : causes }
    /^== / { message = ""; count = 0; is_complete = 0 }
    is_complete { next }
    after_header { message = message quote() "[dpkg:" $0 "]"; after_header = 0; is_complete = 1; next }
    /^dpkg: error processing/ { after_header = 1; next }
    /^(E:|dpkg: error)|Depends:/ { if (!index(message, $0) && count++ < 4) message = message $0 "\n"; next }
    /^(== |Preparing to unpack |Unpacking |Setting up |Processing triggers |dpkg: )/ { causes = earlier = latest = ""; next }
    /^(Error!|Consult )/ { causes = causes $0 "\n"; next }
    /^run-parts: .* exited/ { causes = quote() $0 "\n"; next }
    /^Running in chroot/ || NF == 0 { next }
    { earlier = latest; latest = $0 "\n" }
    END { printf "%s", message }' "$1" | tr -s ' \n' ' '
}

# finish_with_apt_error LOG RESULT_FUNCTION [key=value...]
finish_with_apt_error() {
  apt_error=$(print_apt_error "$1")
  shift
  # shellcheck disable=SC2046 # The values have no spaces, and `set -f` prevents wildcard expansion.
  set -f && "$@" $(print_error_values "$apt_error")
}

# fail_with_apt_error REASON
fail_with_apt_error() { finish_with_apt_error "$APT_LOG" failed "reason=$1"; }

# Sets $installed_revision to the version of the daemon's package, and $package_requests to NAME=VERSION for every
# installed package from the same source. Succeeds if all of them are configured in the target version.
are_packages_installed() {
  find_package
  # shellcheck disable=SC2016 # dpkg-query expands its own format.
  package_rows=$(dpkg-query -W -f '${Package} ${source:Package} ${Version} ${db:Status-Status}\n' "${PACKAGE%%-*}*")
  read -r _ package_source installed_revision _ <<END
$(echo "$package_rows" | grep "^$PACKAGE ")
END
  package_rows=$(echo "$package_rows" | awk -v source="$package_source" '$2 == source && NF == 4 && $4 != "config-files"')
  package_requests=$(echo "$package_rows" | awk -v version="$target_revision" '{ printf "%s=%s ", $1, version }')
  ! echo "$package_rows" | grep -qvF " $target_revision installed"
}

# The hash covers the version and the daemon's binary, which is all that members with different packages have in common.
print_staged_sha256() { { echo "$target_revision" && cat "$STAGED_DAEMON"; } | sha256sum | cut -c 1-64; }
