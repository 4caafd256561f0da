# Installs the Lockstep service on this host, and starts it. Run it as root, as often as you like: it replaces no configuration,
# key, token or database that the service has. Once the service runs, it removes your copies of them.
# The last line of its output is `changed` or `unchanged`.
#
# The settings above:
#
#   VERSION             the version of Lockstep that the service must find
#   START               yes or no: whether the service is enabled and started
#   OWN_CONFIG          the clusters.yaml that is installed, or empty if there is none
#   KEY_NAMES           the names that the keys of its clusters have in the service's directory
#   OWN_ENV             the .env from which the tokens are read
#   OWN_DATA            the data directory whose history is moved
#   DATA_FILES          the entries of a data directory that make up its history, with the database last
#   NODE, ENV_READER    the Node.js and the module of Lockstep that read OWN_ENV
#   CLUSTERS            the text of OWN_CONFIG, with the paths that its files get
#   UNIT                the systemd unit
#   SYSUSERS, TMPFILES  the user and the configuration directory, as in the Debian package
#
# The functions at the end list what is copied, and which originals may be removed.
CONFIG_DIR=/etc/lockstep
CONFIG_FILE=$CONFIG_DIR/clusters.yaml
ENV_FILE=$CONFIG_DIR/env
DATA_DIR=/var/lib/lockstep
RUNTIME_DIR=/run/lockstep
UNIT_FILE=/usr/local/lib/systemd/system/lockstep.service
OVERRIDING_UNIT=/etc/systemd/system/lockstep.service

# ---- Checks

check_host() {
  [ -d /run/systemd/system ] || fail 'this host does not run systemd' 'Use a container instead (see docs/deployment.md).'
  service_path=$(systemctl show-environment | sed -n 's/^PATH=//p')
  found=$(cd / && runuser -u nobody -- env -i PATH="$service_path" lockstep --version 2>&1)
  [ "$found" = "$VERSION" ] || fail "the service needs Lockstep $VERSION for all users, but \"lockstep --version\" says: $found" \
    'Install Node.js and Lockstep system-wide, with the Debian package or with "sudo npm install -g" (see docs/setup.md).'
}

# Two bots would answer every command twice, and a database that is in use cannot be copied.
check_own_bot() {
  inode=$(stat -c %i "$OWN_DATA/lock.db" 2>/dev/null) || return 0
  ! grep -q ":$inode " /proc/locks || [ "$OWN_DATA" = "$DATA_DIR" ] ||
    fail "Lockstep is still running with the data in $OWN_DATA, so nothing was changed" 'Stop it with Ctrl-C, and run this again.'
}

# ---- The user and the unit

install_account() {
  if ! getent passwd lockstep >/dev/null; then
    printf '%s\n' "$SYSUSERS" | must systemd-sysusers - || exit
    report_change 'created user lockstep'
  fi
  if [ "$(stat -c %G "$CONFIG_DIR" 2>/dev/null)" != lockstep ]; then
    printf '%s\n' "$TMPFILES" | must systemd-tmpfiles --create - || exit
    report_change "wrote $CONFIG_DIR/"
  fi
}

install_unit() {
  if [ -e /lib/systemd/system/lockstep.service ]; then
    # The Debian package has the unit, and one from an earlier installation with npm would hide it.
    remove_file "$UNIT_FILE"
  else
    must mkdir -p "${UNIT_FILE%/*}"
    write_file "$UNIT_FILE" 644 "$UNIT"
  fi
  if [ -f "$OVERRIDING_UNIT" ] && [ "$(grep -v '^#' "$OVERRIDING_UNIT")" != "$(printf '%s\n' "$UNIT" | grep -v '^#')" ]; then
    warn unit-kept "$OVERRIDING_UNIT differs from the unit of this version, and takes precedence." \
      'Move any changes of yours to "systemctl edit lockstep", delete that file, and run "systemctl reenable lockstep".'
  fi
}

# ---- The configuration

# create_file PATH OWNER MODE TEXT
create_file() {
  stage_file "$1" "$3" "$4"
  must chown "$2" "$STAGED"
  commit_file "$1"
}

# copy_file SOURCE NAME OWNER MODE
copy_file() {
  text=$(cat "$1") || fail "cannot read $1" 'Fix the cause and run this again.'
  if [ ! -e "$CONFIG_DIR/$2" ]; then
    create_file "$CONFIG_DIR/$2" "$3" "$4" "$text"
  elif [ "$(cat "$CONFIG_DIR/$2")" != "$text" ]; then
    fail "$CONFIG_DIR/$2 exists and differs from $1" 'Move it away if it is left over, and run this again.'
  fi
}

# clusters.yaml is last, so that everything that it names exists.
install_configuration() {
  if [ ! -e "$CONFIG_FILE" ]; then
    install_ssh_files
    create_file "$CONFIG_FILE" root:lockstep 640 "$CLUSTERS"
  elif [ "$(cat "$CONFIG_FILE")" != "$CLUSTERS" ]; then
    warn config-kept "$CONFIG_FILE was kept, and differs from $OWN_CONFIG. The service uses only the first."
  fi
}

# ---- Tokens and other variables

# read_own_value NAME: sets $value and $line_number from OWN_ENV.
read_own_value() {
  assignment=$("$NODE" --input-type=module -e 'const [, reader, file, name] = process.argv;
    const { line, value } = (await import(reader)).readAssignment(file, name);
    process.stdout.write([line, value].join(":"));' "$ENV_READER" "$OWN_ENV" "$1")
  line_number=${assignment%%:*} value=${assignment#*:}
  [ -n "$value" ] || fail "cannot read $1 from $OWN_ENV" 'Run "lockstep service-setup" again.'
}

# copy_secret NAME [FILE]
copy_secret() {
  if [ $# = 1 ]; then
    read_own_value "$1"
  else
    value=$(cat "$2") || fail "cannot read $2" 'Fix the cause and run this again.'
  fi
  if [ ! -s "$CONFIG_DIR/$1" ]; then
    create_file "$CONFIG_DIR/$1" root:root 600 "$value"
  elif [ "$(cat "$CONFIG_DIR/$1")" != "$value" ]; then
    warn secret-kept "$CONFIG_DIR/$1 was kept, and differs from yours. To use yours, write it to that file and restart the service."
  fi
}

# copy_variable NAME [VALUE]: in single quotes, systemd keeps a backslash.
copy_variable() {
  if [ $# = 1 ]; then read_own_value "$1"; else value=$2; fi
  if ! grep -qs "^$1=" "$ENV_FILE"; then
    case $value in *\'*) line=$1=$value ;; *) line="$1='$value'" ;; esac
    create_file "$ENV_FILE" root:lockstep 640 "$(grep -s '' "$ENV_FILE"; printf '%s\n' "$line")" >/dev/null
    echo "added $1 to $ENV_FILE"
  elif ! has_variable "$1" "$value"; then
    warn variable-kept "$1 in $ENV_FILE was kept, and differs from yours."
  fi
}

# has_variable NAME VALUE
has_variable() {
  printf '%s\n' "$1='$2'" "$1=$2" | grep -qsxF -f - "$ENV_FILE"
}

# ---- The history

has_other_data_dir() {
  { systemctl show lockstep --property Environment --value; cat "$ENV_FILE"; } 2>/dev/null |
    grep -o '^[^#]*LOCKSTEP_DATA=[^ ]*' | grep -qv "=$DATA_DIR\$"
}

# The old copy is set aside, so that no second process can start a run that it has scheduled.
move_history() {
  [ -e "$OWN_DATA/lockstep.db" ] && [ "$OWN_DATA" != "$DATA_DIR" ] || return 0
  if [ -e "$DATA_DIR/lockstep.db" ] || has_other_data_dir; then
    warn history-kept "The service has a history of its own, so the one in $OWN_DATA was not moved."
    return 0
  fi
  copy=$DATA_DIR/.lockstep.copy
  must rm -rf "$copy"
  must install -d -m 700 -o lockstep -g lockstep "$DATA_DIR" "$copy"
  for entry in $DATA_FILES; do
    [ ! -e "$OWN_DATA/$entry" ] || must cp -RL --preserve=mode,timestamps "$OWN_DATA/$entry" "$copy"
  done
  must chown -R lockstep:lockstep "$copy"
  must sync -f "$copy"
  move_data_files "$copy" "$DATA_DIR"
  must rmdir "$copy"
  aside=$(mktemp -d "$OWN_DATA/moved-to-service.XXXX") || fail "cannot write to $OWN_DATA" "Move $OWN_DATA/lockstep.db away."
  must chown --reference="$OWN_DATA" "$aside"
  move_data_files "$OWN_DATA" "$aside"
  report_change "moved the history to $DATA_DIR, and kept a copy in $aside"
}

# move_data_files FROM TO: an interrupted move may have left an entry without its database.
move_data_files() {
  for entry in $DATA_FILES; do
    [ ! -e "$1/$entry" ] || must mv -T --backup=numbered "$1/$entry" "$2/$entry"
  done
}

# ---- The originals

# The service may use a file outside its directory, through a link or a setting.
is_used_by_service() {
  [ -n "$1" ] || return 1
  [ -n "$(find -L "$CONFIG_DIR" -samefile "$1" 2>/dev/null)" ] ||
    systemctl cat lockstep | grep -qswF -- "$1" - "$CONFIG_FILE" "$ENV_FILE"
}

# remove_variable NAME: the unit copies each secret to RUNTIME_DIR, so that is what the running service has.
remove_variable() {
  read_own_value "$1"
  if [ "$(cat "$RUNTIME_DIR/$1" 2>/dev/null)" = "$value" ]; then
    place=$CONFIG_DIR/$1
  elif has_variable "$1" "$value"; then
    place=$ENV_FILE
  else
    echo "kept $1 in $OWN_ENV, because the service does not have that value"
    return 0
  fi
  must sed -i --follow-symlinks "${line_number}c# $1 was moved to $place" "$OWN_ENV"
  report_change "removed $1 from $OWN_ENV"
}

# remove_key SOURCE NAME: "lockstep init" writes a key next to clusters.yaml, with the comment "lockstep".
remove_key() {
  [ -e "$1" ] && ! is_used_by_service "$1" || return 0
  if [ "${1%/*}" != "${OWN_CONFIG%/*}" ] || ! ssh-keygen -y -P '' -f "$1" 2>/dev/null | grep -qx '[^ ]* [^ ]* lockstep'; then
    echo "kept $1, because \"lockstep init\" did not write it"
  elif [ "$(cat "$1")" != "$(cat "$CONFIG_DIR/$2")" ]; then
    echo "kept $1, because the service has another key"
  else
    remove_file "$1"
  fi
}

# A configuration with a cluster that the service never had is not its original, and may belong to a second installation.
remove_originals() {
  [ -n "$OWN_ENV" ] && ! is_used_by_service "$OWN_CONFIG" || return 0
  for name in $KEY_NAMES; do
    [ -e "$CONFIG_DIR/$name" ] || return 0
  done
  is_used_by_service "$OWN_ENV" || remove_variables
  [ -n "$OWN_CONFIG" ] || return 0
  must mv -T --backup=numbered "$OWN_CONFIG" "$OWN_CONFIG.moved-to-service"
  report_change "renamed $OWN_CONFIG to $OWN_CONFIG.moved-to-service"
  remove_keys
}

# ---- The service

start_service() {
  if ! systemctl is-enabled --quiet lockstep; then
    must systemctl enable lockstep
    report_change 'enabled lockstep.service'
  fi
  ! systemctl is-active --quiet lockstep || [ "$RESULT" = changed ] || return 0
  echo 'starting lockstep.service'
  if ! systemctl restart lockstep 2>/dev/null; then
    journalctl --unit lockstep --lines 15 --output cat --no-pager >&2
    fail 'the service did not start' "Fix the error above in $CONFIG_DIR, and run this again."
  fi
  RESULT=changed
}

main() {
  check_host
  # An earlier run of this same script has removed the originals.
  [ -z "$OWN_CONFIG" ] || [ -e "$OWN_CONFIG" ] || OWN_CONFIG='' OWN_ENV=''
  [ -n "$OWN_CONFIG" ] || [ -e "$CONFIG_FILE" ] ||
    fail 'there is no clusters.yaml to install' 'Run this in the directory in which you ran "lockstep init".'
  check_own_bot
  install_account
  install_unit
  [ -z "$OWN_ENV" ] || install_variables
  move_history
  [ -z "$OWN_CONFIG" ] || install_configuration
  must systemctl daemon-reload
  [ "$START" = no ] || start_service
  systemctl is-active --quiet lockstep || return 0
  remove_originals
  echo "The service is running, and uses only the files in $CONFIG_DIR. Check it with: sudo lockstep doctor"
}
