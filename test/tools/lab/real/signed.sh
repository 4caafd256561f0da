# The snap of snap.sh as a strict, signed snap from the lab's own store, with numbered revisions, channels and cohorts. Only the members'
# private copies of snap and snapd trust that store, which listens on the lab's bridge.
# shellcheck shell=bash
# shellcheck source=/dev/null
. "$HERE/real/snap.sh"
TEMPLATE=$(cache_of signed-template "$HERE"/real/{debian-root,snap,signed}.sh "$HERE"/real/snap/*/* \
  "$HERE"/real/signed/{commands,meta/hooks}/* "$HERE"/store/* "$HERE/older.py")
LAYERS=$TEMPLATE:$MEMBER_ROOT
# The URL has the length of the real store's.
STORE_HOST=store.lab.test STORE_PORT=80
STORE_URL=http://$STORE_HOST:$STORE_PORT/

adapt_lxd_snap() { # DIRECTORY
  mv "$1/commands/daemon.start" "$1/commands/daemon.run"
  cp -a "$HERE/real/signed/." "$1"
  # A plug at the top level applies to every app and hook.
  sed -i 's/^confinement: .*/confinement: strict\nplugs: {lxd-support: null, network-bind: null}/; /^ *plugs: \[/d' "$1/meta/snap.yaml"
}

# As from LXD 5.21.3 on, the newer revision has the daemon in sbin, and a script in its old place.
adapt_newer_revision() { # DIRECTORY
  mkdir "$1/sbin"
  mv "$1/bin/lxd" "$1/sbin/"
  install <(printf '#!/bin/sh\nexec "$SNAP/sbin/lxd" "$@"\n') "$1/bin/lxd"
}

prepare_template() { # UPPER_LAYER
  local name program
  for name in root serial; do openssl genrsa -out "$1/opt/lab/$name.key" 2048; done
  mkdir -p "$1"/{etc,usr/bin,usr/lib/snapd,usr/share/dbus-1/system-services}
  for program in usr/bin/snap usr/lib/snapd/snapd; do
    node "$HERE/store/trust.js" "$1/opt/lab/root.key" "$STORE_URL" "$MEMBER_ROOT/$program" "$1/$program"
  done
  echo "127.0.0.1 localhost $STORE_HOST" > "$1/etc/hosts"
  # With this service, snapd would wait ten minutes for NTP before it schedules a refresh.
  : > "$1/usr/share/dbus-1/system-services/org.freedesktop.timedate1.service"
}

# The template has no network, so its store listens on its loopback interface.
install_snaps() {
  start_store "$LAB/m1/upper/opt/lab" 127.0.0.1 nsenter -t "$(init_of m1)" -n
  on m1 sh -ec 'cd /opt/lab
    snap wait system seed.loaded
    snap install --dangerous snapd.snap
    snap install --dangerous core22.snap
    snap install lxd --channel=5.0/stable
    snap refresh --hold lxd
    snap unset system refresh.hold' > /dev/null
  wait_for 180 'snapd to register with the store' on m1 snap model --serial
}

start_store() { # FILES ADDRESS [COMMAND_PREFIX...]
  (
    setsid "${@:3}" node "$HERE/store/server.js" "$1" "$2" "$STORE_PORT" < /dev/null > "$LAB/store.log" 2>&1 9>&- &
    note_process $! "$LAB/store.pid"
  )
  wait_for 60 'the snap store' grep -q listening "$LAB/store.log"
}

start_services() { start_store "$TEMPLATE/opt/lab" "$NET.254"; }

list_service_hosts() { echo "$NET.254 $STORE_HOST"; }
