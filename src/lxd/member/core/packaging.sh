# Detects how LXD or Incus is installed, with shell builtins only, and sets the names and paths that differ. No caller can
# choose them. A test compares them with src/domain/observation/packaging.ts.

# select_packaging ID
select_packaging() {
  PACKAGING=$1 PACKAGE=lxd CLIENT=lxc ADMIN=lxd DAEMON=lxd USER_UNITS='' USER_SOCKET_UNIT='' SHUTDOWN_UNIT=''
  LXCFS_DIR=/var/lib/lxcfs LXCFS_UNIT=lxcfs.service WARNING_TYPE_SQL=type_code
  case $1 in
    snap-lxd)
      COMMON_DIR="$ROOT/var/snap/lxd/common"
      DATA_DIR="$COMMON_DIR/lxd" LOG_FILE="$COMMON_DIR/lxd/logs/lxd.log" DAEMON_BINARY=''
      SERVICE_UNIT=snap.lxd.daemon.service SOCKET_UNIT=snap.lxd.daemon.unix.socket
      USER_SOCKET_UNIT=snap.lxd.user-daemon.unix.socket
      USER_UNITS="$USER_SOCKET_UNIT snap.lxd.user-daemon.service"
      ;;
    deb-lxd)
      COMMON_DIR="$ROOT/var/lib/lxd" LOG_FILE="$ROOT/var/log/lxd/lxd.log" DAEMON_BINARY="$ROOT/usr/bin/lxd"
      DATA_DIR=$COMMON_DIR SERVICE_UNIT=lxd.service SOCKET_UNIT=lxd.socket SHUTDOWN_UNIT=lxd-containers.service
      ;;
    *)
      COMMON_DIR="$ROOT/var/lib/incus" LOG_FILE="$ROOT/var/log/incus/incus.log"
      DATA_DIR=$COMMON_DIR SERVICE_UNIT=incus.service SOCKET_UNIT=incus.socket SHUTDOWN_UNIT=incus-startup.service
      USER_SOCKET_UNIT=incus-user.socket USER_UNITS='incus-user.socket incus-user.service'
      # `incus admin cluster` swallows options, so the daemon's binary is called directly.
      PACKAGE=incus-base CLIENT=incus ADMIN='incus admin' DAEMON="$ROOT/usr/libexec/incus/incusd"
      DAEMON_BINARY=$DAEMON
      # Lockstep uses LXD's warning types. Incus lacks LXD's 16, and has its own types from 25, to which 1000 is added.
      WARNING_TYPE_SQL='(type_code + CASE WHEN type_code >= 25 THEN 1000 ELSE type_code >= 16 END)'
      ;;
  esac
  if [ "$1" = zabbly-incus ]; then
    DAEMON="$ROOT/opt/incus/lib/systemd/incusd" DAEMON_BINARY="$ROOT/opt/incus/bin/incusd"
    LOG_FILE="$ROOT/var/log/incus/incusd.log" LXCFS_DIR=/var/lib/incus-lxcfs LXCFS_UNIT=incus-lxcfs.service
  fi
}

# Of several installations, the clustered one counts. $CLUSTERED_PACKAGINGS has a word for each of those.
detect_packaging() {
  set --
  if [ -e "$SNAP_DIR" ] || [ -e "$ROOT/var/snap/lxd/common" ]; then set -- snap-lxd; fi
  if [ -x "$ROOT/opt/incus/bin/incusd" ]; then
    set -- "$@" zabbly-incus
  elif [ -x "$ROOT/usr/libexec/incus/incusd" ]; then
    set -- "$@" deb-incus
  fi
  if [ -e "$ROOT/lib/systemd/system/lxd-containers.service" ]; then set -- "$@" deb-lxd; fi
  CLUSTERED_PACKAGINGS=
  for candidate in "$@"; do
    select_packaging "$candidate"
    [ ! -e "$DATA_DIR/cluster.crt" ] || CLUSTERED_PACKAGINGS="$CLUSTERED_PACKAGINGS$candidate "
  done
  candidate=${CLUSTERED_PACKAGINGS%% *}
  select_packaging "${candidate:-${1:-snap-lxd}}"
}

# Sets $PACKAGE to the package that owns the daemon, which is `incus` in Ubuntu 24.04. The search reads the file lists of
# all packages, so it is skipped if the usual one is installed.
find_package() {
  [ ! -e "$ROOT/var/lib/dpkg/info/$PACKAGE.md5sums" ] || return 0
  package_owner=$(timeout -k 1 3 dpkg-query -S "$DAEMON_BINARY" 2>/dev/null)
  package_owner=${package_owner%%:*}
  case $package_owner in '' | *[!a-z0-9.+-]*) ;; *) PACKAGE=$package_owner ;; esac
}

is_snap() { [ "$PACKAGING" = snap-lxd ]; }

has_several_clusters() { [ -n "${CLUSTERED_PACKAGINGS#* }" ]; }

# run_admin SECONDS ARGUMENT...: runs `lxd` or `incus admin` with a time limit.
run_admin() {
  admin_timeout=$1
  shift
  # shellcheck disable=SC2086 # The command is a constant of one or two words.
  timeout -k 1 "$admin_timeout" $ADMIN "$@"
}
