# Installs, updates or removes Lockstep's access to this member. Run it as root, as often as you like. The last line of
# its output is `changed` or `unchanged`.
#
# The settings above:
#
#   ACTION      install, remove, or update, which replaces only the program
#   ACCOUNT     the system user that Lockstep logs in as
#   KEYS        the public keys to authorize, one per line
#   OTHER_KEYS  keep or remove: what happens to the account's other keys
#   FROM        the addresses that may use these keys, `any`, or empty to keep the current restriction
#   ALLOW       the step groups of these keys, separated by spaces
#   POLICY      replace or keep: what happens to the step groups that these keys already have
#
# Invariant: setting up one key never changes what another key may do. The policy file has the step groups of all keys
# together, and `--allow` in a key's forced command limits that key to its own.
PROGRAM=/usr/local/bin/lockstep-member
POLICY_DIR=/etc/lockstep
POLICY_FILE=$POLICY_DIR/member.conf
POLICY_REPAIR="Run: chown root $POLICY_DIR $POLICY_FILE && chmod go-w $POLICY_DIR $POLICY_FILE"
BACKUP_DIR=/var/snap/lxd/common/lockstep
# This comment in /etc/passwd marks the accounts that this script created. It never changes any other account.
ACCOUNT_MARK='Lockstep member access'
FILE_NAME=lockstep-member
[ "$ACCOUNT" = lockstep-member ] || FILE_NAME=lockstep-member-$ACCOUNT
ACCOUNT_HOME=/var/lib/$FILE_NAME
KEYS_FILE=$ACCOUNT_HOME/.ssh/authorized_keys
# sudo reads its files in alphabetical order, and the last matching rule or setting wins.
SUDOERS_FILE=/etc/sudoers.d/zz-$FILE_NAME
FORCED_COMMAND="$PROGRAM --ssh"
STEP_GROUPS='service instances database snap packages reboot disaster'
NEWLINE='
'

# ---- Files

# make_root_directory PATH: sshd reads the key file as the account, so everyone can read the directory.
make_root_directory() {
  [ ! -L "$1" ] || fail "$1 is a symbolic link" 'Remove it and run the script again.'
  [ "$(stat -c '%F %u %g %a' "$1" 2>/dev/null)" != 'directory 0 0 755' ] || return 0
  must mkdir -p "$1"
  must chown 0:0 "$1"
  must chmod 00755 "$1"
  report_change "wrote $1/"
}

remove_empty_directory() {
  if rmdir "$1" 2>/dev/null; then report_change "removed $1/"; fi
}

# ---- The account

account_exists() { getent passwd "$ACCOUNT" >/dev/null; }

list_accounts() { grep ":$ACCOUNT_MARK:" /etc/passwd | cut -d : -f 1; }

is_own_account() { grep -q "^$ACCOUNT:[^:]*:[^:]*:[^:]*:$ACCOUNT_MARK:" /etc/passwd; }

create_account() {
  ! account_exists || return 0
  # No password matches `*`. With useradd's default, `!`, sshd also refuses keys unless it uses PAM.
  must useradd --system --user-group --no-create-home --home-dir "$ACCOUNT_HOME" --shell /bin/sh --password '*' \
    --comment "$ACCOUNT_MARK" "$ACCOUNT"
  report_change "created user $ACCOUNT"
}

# close_connections ACCOUNT: ends only sshd's own processes, so that a running step continues. A container's processes
# can have the same user ID.
close_connections() {
  (set +f && grep -lsE "^Uid:[[:space:]]+$(id -u "$1")[[:space:]]" /proc/[0-9]*/status) | while read -r status_file; do
    process=${status_file%/status}
    [ "$(readlink "$process/ns/pid")" = "$(readlink /proc/self/ns/pid)" ] || continue
    if grep -aqsE "^sshd(-session)?: $1" "$process/cmdline"; then kill "${process#/proc/}" 2>/dev/null; fi
  done
}

remove_account() {
  account_exists || return 0
  close_connections "$ACCOUNT"
  group_id=$(id -g "$ACCOUNT")
  # Without --force, userdel refuses while the account still has a process.
  must userdel --force "$ACCOUNT"
  case $(getent group "$ACCOUNT") in *":$group_id:") must groupdel "$ACCOUNT" ;; esac
  report_change "removed user $ACCOUNT"
}

# ---- Keys

print_keys_path() { echo "$(getent passwd "$1" | cut -d : -f 6)/.ssh/authorized_keys"; }

read_keys() { grep -s -v -e '^#' -e '^$' "$(print_keys_path "$1")"; }

# write_keys ACCOUNT LINES: an open connection keeps the options with which it logged in, so it must not outlast its
# line. sshd does not tell which key a connection has used, but Lockstep reconnects with those that remain. The lines
# are sorted, so that the file does not depend on which installation wrote it last.
write_keys() {
  dropped_lines=$(read_keys "$1" | grep -v -x -F -e "$2")
  write_file "$(print_keys_path "$1")" 644 "$(printf '%s\n' "$2" | sort)"
  [ -z "$dropped_lines" ] || close_connections "$1"
}

select_key_line() { printf '%s\n' "$OLD_KEYS" | grep -F -m 1 -e " $1 "; }

# list_key_groups LINES: prints the step groups that any of these keys may run.
list_key_groups() {
  for group in $POLICY_GROUPS; do
    if printf '%s\n' "$1" | grep -Eq "command=\"$PROGRAM (--allow=[a-z,]*${group}[a-z,]* )?--ssh\""; then echo "$group"; fi
  done | paste -s -d ' '
}

format_limit() { echo "--allow=${1:-none}" | tr ' ' ,; }

# limit_keys GROUPS: adds a limit to the lines on standard input that have none.
limit_keys() { sed "s|command=\"$FORCED_COMMAND\"|command=\"$PROGRAM $(format_limit "$1") --ssh\"|"; }

# choose_groups KEY: a new key gets no groups from another installation's key. In a rotation, it gets those of the first
# listed key that is already authorized, or of the keys that it replaces.
choose_groups() {
  if [ "$POLICY" = replace ] || [ ! -e "$POLICY_FILE" ]; then
    echo "$ALLOW"
    return 0
  fi
  known_line=$(printf '%s\n' "$1${ALLOW:+$NEWLINE$KEYS}" | while read -r key; do select_key_line "$key"; done | head -n 1)
  if [ -n "$known_line" ]; then
    list_key_groups "$known_line"
  elif [ -n "$ALLOW" ] && [ -z "$KEPT_LINES" ]; then
    echo "$POLICY_GROUPS"
  else
    echo "$ALLOW"
  fi
}

# print_source_option LINE: prints the `from="...",` option of a line that this script wrote, if it has one.
print_source_option() {
  case $1 in from=\"*\",*) printf '%s",' "${1%%\",*}" ;; esac
}

# find_key_line KEY: prints the line of $OLD_KEYS with this key, or else the first line, so that a new key inherits the
# address restriction of the key that it replaces.
find_key_line() {
  select_key_line "$1" || printf '%s\n' "${OLD_KEYS%%"$NEWLINE"*}"
}

format_key_line() {
  case $FROM in
    any) ;;
    '') print_source_option "$(find_key_line "$1")" ;;
    *) printf 'from="%s",' "$FROM" ;;
  esac
  printf 'restrict,command="%s" %s lockstep\n' "$FORCED_COMMAND" "$1" | limit_keys "$(choose_groups "$1")"
}

# Another Lockstep installation may use this member, so its key stays unless the account's keys were listed explicitly.
plan_keys() {
  POLICY_GROUPS=$(list_policy_groups)
  OLD_KEYS=$(read_keys "$ACCOUNT")
  OTHER_LINES=$(printf '%s\n' "$OLD_KEYS" | grep -v -F -e "$KEYS")
  KEPT_LINES=$(
    [ "$OTHER_KEYS" = remove ] || [ -z "$OTHER_LINES" ] || printf '%s\n' "$OTHER_LINES"
    for account in $(list_accounts); do [ "$account" = "$ACCOUNT" ] || read_keys "$account"; done
  )
  NEW_LINES=$(printf '%s\n' "$KEYS" | while read -r key; do format_key_line "$key"; done)
  NEW_GROUPS=$(
    kept_groups=$(list_key_groups "$KEPT_LINES")
    for group in $STEP_GROUPS; do
      case "$kept_groups $(printf '%s\n' "$NEW_LINES" | grep -o -e '--allow=[a-z,]*')" in *"$group"*) echo "$group" ;; esac
    done | paste -s -d ' '
  )
  # Without other keys, the policy file alone says what a key with step groups may do.
  if [ -z "$KEPT_LINES" ] && [ -n "$NEW_GROUPS" ]; then
    NEW_LINES=$(printf '%s\n' "$NEW_LINES" | sed "s| $(format_limit "$NEW_GROUPS") | |")
  fi
}

# Runs before the policy file gains a group, which not even a key that is about to be revoked may get.
limit_existing_keys() {
  [ -n "$KEPT_LINES$OTHER_LINES" ] || return 0
  for account in $(list_accounts); do
    lines=$(read_keys "$account" | limit_keys "$POLICY_GROUPS")
    [ "$lines" = "$(read_keys "$account")" ] || write_keys "$account" "$lines"
  done
}

install_keys() {
  lines=$NEW_LINES
  if [ -n "$OTHER_LINES" ] && [ "$OTHER_KEYS" = keep ]; then
    lines=$lines$NEWLINE$(printf '%s\n' "$OTHER_LINES" | limit_keys "$POLICY_GROUPS")
  fi
  make_root_directory "$ACCOUNT_HOME"
  make_root_directory "$ACCOUNT_HOME/.ssh"
  write_keys "$ACCOUNT" "$lines"
  [ -n "$OTHER_LINES" ] || return 0
  count=$(printf '%s\n' "$OTHER_LINES" | wc -l)
  if [ "$OTHER_KEYS" = remove ]; then
    echo "revoked keys: $count"
  else
    echo "other keys kept in $KEYS_FILE: $count. To revoke them, use lockstep member-setup --public-key."
  fi
}

# ---- sudo

format_sudoers() {
  echo "# Written by lockstep member-setup. $POLICY_FILE limits what this program does."
  # sudo-rs never requires a terminal, and some of its versions reject this setting.
  case $(sudo -V 2>&1) in *sudo-rs*) ;; *) echo "Defaults:$ACCOUNT !requiretty" ;; esac
  echo "$ACCOUNT ALL=(root) NOPASSWD: $PROGRAM"
}

# A syntax error in any sudoers file can disable sudo for everyone.
validate_sudoers() {
  stage_file "$SUDOERS_FILE" 440 "$SUDOERS"
  must visudo -c -f "$STAGED"
  must rm -f "$STAGED"
  STAGED=
}

# Calls the program the way sshd will, which also tests the sudoers rule.
verify_program() {
  output=$(cd / && runuser -u "$ACCOUNT" -- env SSH_ORIGINAL_COMMAND='lockstep-member version' "$PROGRAM" --ssh 2>&1) ||
    fail "$ACCOUNT cannot run $PROGRAM as root: $output" \
      "Check that /etc/sudoers includes /etc/sudoers.d and that no later rule overrides it: sudo -l -U $ACCOUNT"
}

# ---- The policy

# Keeps the comments of the existing file, unless a user other than root could have written them.
format_policy() {
  if is_policy_protected 2>/dev/null; then
    grep -aE -e '^[[:space:]]*(#|$)' -e "$(format_policy_pattern "$(echo "$NEW_GROUPS" | tr ' ' '|')")" "$POLICY_FILE"
    for group in $NEW_GROUPS; do policy_lists "$group" || echo "allow $group"; done
    return 0
  fi
  echo '# The step groups that Lockstep may run on this member, one line "allow GROUP" each. Without such a line, the'
  echo '# member is read-only. The groups are service, instances, database, snap, packages, reboot and disaster.'
  for group in $NEW_GROUPS; do echo "allow $group"; done
}

# The directory may also hold the configuration of a Lockstep service, so an existing one keeps its owner and mode.
install_policy() {
  [ -d "$POLICY_DIR" ] || make_root_directory "$POLICY_DIR"
  if [ "$POLICY" = replace ] || [ ! -e "$POLICY_FILE" ] || [ "$NEW_GROUPS" != "$POLICY_GROUPS" ]; then
    write_file "$POLICY_FILE" 644 "$(format_policy)"
  fi
}

# The same condition as in the program, which otherwise ignores the file.
is_policy_protected() {
  [ ! -L "$POLICY_FILE" ] && [ "$(stat -L -c '%u %A' "$POLICY_DIR" "$POLICY_FILE" | grep -c '^0 .....-..-')" = 2 ]
}

# format_policy_pattern GROUPS: the groups are separated by `|`.
format_policy_pattern() {
  printf '^[[:space:]]*allow[[:space:]]+(%s)([[:space:]]+#.*|[[:space:]]*)$' "$1"
}

policy_lists() { grep -Eqs "$(format_policy_pattern "$1")" "$POLICY_FILE"; }

list_policy_groups() {
  for group in $STEP_GROUPS; do
    if policy_lists "$group"; then echo "$group"; fi
  done | paste -s -d ' '
}

report_access() {
  POLICY_GROUPS=$(list_policy_groups)
  allowed=$(list_key_groups "$NEW_LINES" | sed 's/ /, /g')
  if [ -n "$allowed" ] && ! is_policy_protected; then
    allowed=
    warn policy-ignored "$POLICY_FILE allows nothing while it is a link, or a user other than root can change it or its directory." \
      "$POLICY_REPAIR"
  elif [ -z "$allowed" ] && [ -n "$ALLOW" ]; then
    warn policy-kept 'this key stays read-only. To allow changes, use --access restricted.'
  fi
  if [ -z "$allowed" ]; then echo 'access: read-only'; else echo "access: restricted ($allowed)"; fi
}

# ---- sshd. Its configuration is only read: a mistake in it could lock the administrators out.

# sshd_setting KEYWORD: prints the values that apply to the account.
sshd_setting() {
  printf '%s\n' "$SSHD_SETTINGS" | grep -i "^$1 " | cut -d ' ' -f 2-
}

# matches_any NAMES PATTERNS: the host in a pattern USER@HOST is ignored.
matches_any() {
  for pattern in $2; do
    for name in $1; do
      # shellcheck disable=SC2254 # sshd's wildcards are the shell's.
      case $name in ${pattern%@*}) return 0 ;; esac
    done
  done
  return 1
}

# check_access_lists Users|Groups NAMES
check_access_lists() {
  patterns=$(sshd_setting "Allow$1")
  if [ -n "$patterns" ] && ! matches_any "$2" "$patterns"; then
    warn not-allowed "sshd will refuse $ACCOUNT, because Allow$1 does not list it. Add this line to sshd_config, above any Match block, and reload sshd:" \
      "    Allow$1 $ACCOUNT"
  fi
  if matches_any "$2" "$(sshd_setting "Deny$1")"; then
    warn denied "Deny$1 in sshd_config matches $ACCOUNT. Change it and reload sshd, or choose another name with --user."
  fi
}

# suggest_override CODE PROBLEM LINE...
suggest_override() {
  code=$1 problem=$2
  shift 2
  warn "$code" "$problem Add this to the end of sshd_config and reload sshd:" "    Match User $ACCOUNT"
  printf '        %s\n' "$@" >&2
}

# The options in authorized_keys do not apply to a certificate, so sshd itself must force the command.
explain_certificates() {
  if [ "$(sshd_setting ForceCommand)" != "$FORCED_COMMAND" ]; then
    suggest_override certificates-only 'sshd accepts only certificates, which would get a shell instead of the forced command.' \
      "ForceCommand $FORCED_COMMAND" 'DisableForwarding yes' 'PermitTTY no'
  fi
  warn certificates-only "Set ssh.client: openssh, and sign Lockstep's key for this user:" \
    "    ssh-keygen -s CA_KEY -I lockstep -n $ACCOUNT -O clear -O force-command='$FORCED_COMMAND' KEY.pub"
  principals_file=$(sshd_setting AuthorizedPrincipalsFile)
  [ "${principals_file:-none}" = none ] ||
    warn certificates-only "Add this line to the AuthorizedPrincipalsFile of $ACCOUNT ($principals_file):" \
      "    restrict,command=\"$FORCED_COMMAND\" $ACCOUNT"
}

reads_keys_file() {
  for path in $(sshd_setting AuthorizedKeysFile); do
    case $path in .ssh/authorized_keys | %h/.ssh/authorized_keys | "$KEYS_FILE") return 0 ;; esac
  done
  return 1
}

accepts_only_certificates() {
  [ "$(sshd_setting TrustedUserCAKeys)" != none ] || return 1
  [ "$(sshd_setting AuthorizedKeysFile)" = none ] ||
    ! sshd_setting 'PubkeyAccepted[a-z]*' | tr , '\n' | grep -q -v -e -cert-
}

# load_sshd_settings ACCOUNT
load_sshd_settings() {
  # The address only selects Match blocks. Without --from, it is one that is reserved for documentation.
  case $FROM in '' | any) address=192.0.2.1 ;; *) address=${FROM%%[/,]*} ;; esac
  SSHD_SETTINGS=$(sshd -T -C "user=$1,host=$address,addr=$address" 2>&1)
}

# Fails if a key could not be held to its own step groups. ForceCommand and certificates bypass the limit in its line.
require_enforced_limits() {
  if [ -n "$KEPT_LINES" ] && [ -e "$POLICY_FILE" ] && ! is_policy_protected; then
    fail "$POLICY_FILE cannot be trusted with the step groups of the other keys, so nothing was changed" "$POLICY_REPAIR"
  fi
  all_lines=$(printf '%s\n' "$KEPT_LINES" | limit_keys "$POLICY_GROUPS")$NEWLINE$NEW_LINES
  printf '%s\n' "$all_lines" | grep -e --allow= | grep -q -v -F -e " $(format_limit "$NEW_GROUPS") " || return 0
  for account in "$ACCOUNT" $(list_accounts); do
    load_sshd_settings "$account" || continue
    if accepts_only_certificates || [ "$(sshd_setting ForceCommand)" = "$FORCED_COMMAND" ]; then
      fail "sshd runs the same command for every key of $account, so the keys cannot have different step groups, and nothing was changed" \
        "Give all keys the same groups with --public-key and --allow. Or let $account log in with plain keys and \"ForceCommand none\"."
    fi
  done
}

check_sshd() {
  if ! load_sshd_settings "$ACCOUNT"; then
    warn sshd-unchecked "cannot check whether sshd lets $ACCOUNT in: $SSHD_SETTINGS"
    return 0
  fi
  check_access_lists Users "$ACCOUNT"
  check_access_lists Groups "$(id -Gn "$ACCOUNT")"
  if [ "$(sshd_setting PubkeyAuthentication)" = no ] || ! matches_any 'any publickey' "$(sshd_setting AuthenticationMethods)"; then
    suggest_override key-not-enough 'sshd does not accept a key alone.' 'PubkeyAuthentication yes' 'AuthenticationMethods publickey'
  fi
  if accepts_only_certificates; then
    explain_certificates
    return 0
  fi
  reads_keys_file || suggest_override keys-file "sshd does not read $KEYS_FILE." 'AuthorizedKeysFile .ssh/authorized_keys'
  case $(sshd_setting ForceCommand) in
    none | "$FORCED_COMMAND") ;;
    *) suggest_override force-command "ForceCommand in sshd_config overrides the key's command." 'ForceCommand none' ;;
  esac
}

# ---- Actions

# The checks come before the first change. The key comes last, when everything that restricts it is in place.
install_access() {
  for tool in sudo visudo useradd runuser; do
    command -v "$tool" >/dev/null || fail "$tool is not installed" 'apt install sudo passwd util-linux'
  done
  plan_keys
  require_enforced_limits
  SUDOERS=$(format_sudoers)
  validate_sudoers
  [ -d "${PROGRAM%/*}" ] || make_root_directory "${PROGRAM%/*}"
  write_file "$PROGRAM" 755 "$(print_program)"
  limit_existing_keys
  install_policy
  create_account
  write_file "$SUDOERS_FILE" 440 "$SUDOERS"
  verify_program
  install_keys
  check_sshd
  report_access
}

update_access() {
  [ -f "$PROGRAM" ] || fail "$PROGRAM is not installed, so nothing was changed" \
    'Check that this is the right host. To set up a new member, use lockstep init.'
  write_file "$PROGRAM" 755 "$(print_program)"
  must "$PROGRAM" version
}

remove_access() {
  remove_file "$KEYS_FILE"
  remove_file "$SUDOERS_FILE"
  remove_account
  remove_empty_directory "$ACCOUNT_HOME/.ssh"
  remove_empty_directory "$ACCOUNT_HOME"
  other_account=$(list_accounts | head -n 1)
  if [ -n "$other_account" ]; then
    echo "kept $PROGRAM and $POLICY_FILE, which the user $other_account still uses. To remove it too, use --user $other_account."
    return 0
  fi
  remove_file "$PROGRAM"
  remove_file "$POLICY_FILE"
  # The directory of a Lockstep service belongs to the service's group.
  [ "$(stat -c %g "$POLICY_DIR" 2>/dev/null)" != 0 ] || remove_empty_directory "$POLICY_DIR"
  [ ! -d "$BACKUP_DIR" ] || echo "kept the database backups in $BACKUP_DIR"
}

main() {
  if [ -n "$ACCOUNT" ] && account_exists && ! is_own_account; then
    fail "the user $ACCOUNT exists and was not created by this script, so nothing was changed" \
      'Use an account of its own: pass --user lockstep-member or another unused name, and set ssh.user in clusters.yaml to it.'
  fi
  "${ACTION}_access"
}
