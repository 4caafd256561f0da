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
#   ALLOW       the step groups for the policy file, separated by spaces
#   POLICY      replace or keep: what happens to an existing policy file
PROGRAM=/usr/local/bin/lockstep-member
POLICY_DIR=/etc/lockstep
POLICY_FILE=$POLICY_DIR/member.conf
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

is_own_account() { grep -q "^$ACCOUNT:[^:]*:[^:]*:[^:]*:$ACCOUNT_MARK:" /etc/passwd; }

create_account() {
  ! account_exists || return 0
  # No password matches `*`. With useradd's default, `!`, sshd also refuses keys unless it uses PAM.
  must useradd --system --user-group --no-create-home --home-dir "$ACCOUNT_HOME" --shell /bin/sh --password '*' \
    --comment "$ACCOUNT_MARK" "$ACCOUNT"
  report_change "created user $ACCOUNT"
}

remove_account() {
  account_exists || return 0
  group_id=$(id -g "$ACCOUNT")
  # Without --force, userdel refuses while Lockstep is connected. That connection can no longer run anything.
  must userdel --force "$ACCOUNT"
  case $(getent group "$ACCOUNT") in *":$group_id:") must groupdel "$ACCOUNT" ;; esac
  report_change "removed user $ACCOUNT"
}

# ---- Keys

# print_source_option LINE: prints the `from="...",` option of a line that this script wrote, if it has one.
print_source_option() {
  case $1 in from=\"*\",*) printf '%s",' "${1%%\",*}" ;; esac
}

# find_key_line KEY: prints the line of $OLD_KEYS with this key, or else the first line, so that a new key inherits the
# address restriction of the key that it replaces.
find_key_line() {
  printf '%s\n' "$OLD_KEYS" | grep -F -m 1 -e " $1 " || printf '%s\n' "${OLD_KEYS%%"$NEWLINE"*}"
}

format_key_line() {
  case $FROM in
    any) ;;
    '') print_source_option "$(find_key_line "$1")" ;;
    *) printf 'from="%s",' "$FROM" ;;
  esac
  printf 'restrict,command="%s" %s lockstep\n' "$FORCED_COMMAND" "$1"
}

# Another Lockstep installation may use the same account, so its key stays unless the keys were listed explicitly. The
# lines are sorted, so that the file does not depend on which installation wrote it last.
install_keys() {
  OLD_KEYS=$(grep -s -v -e '^#' -e '^$' "$KEYS_FILE")
  other_lines=$(printf '%s\n' "$OLD_KEYS" | grep -v -F -e "$KEYS")
  lines=$(printf '%s\n' "$KEYS" | while read -r key; do format_key_line "$key"; done)
  [ "$OTHER_KEYS" = remove ] || lines=$lines${other_lines:+$NEWLINE$other_lines}
  make_root_directory "$ACCOUNT_HOME"
  make_root_directory "$ACCOUNT_HOME/.ssh"
  write_file "$KEYS_FILE" 644 "$(printf '%s\n' "$lines" | sort)"
  [ -n "$other_lines" ] || return 0
  count=$(printf '%s\n' "$other_lines" | wc -l)
  if [ "$OTHER_KEYS" = remove ]; then
    echo "revoked keys: $count. Their open connections stay open until you run: loginctl terminate-user $ACCOUNT"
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
    grep -aE -e '^[[:space:]]*(#|$)' -e "$(format_policy_pattern "$(echo "$ALLOW" | tr ' ' '|')")" "$POLICY_FILE"
    for group in $ALLOW; do policy_lists "$group" || echo "allow $group"; done
    return 0
  fi
  echo '# The step groups that Lockstep may run on this member, one line "allow GROUP" each. Without such a line, the'
  echo '# member is read-only. The groups are service, instances, database, snap, packages, reboot and disaster.'
  for group in $ALLOW; do echo "allow $group"; done
}

# The directory may also hold the configuration of a Lockstep service, so an existing one keeps its owner and mode.
install_policy() {
  [ -d "$POLICY_DIR" ] || make_root_directory "$POLICY_DIR"
  if [ "$POLICY" = replace ] || [ ! -e "$POLICY_FILE" ]; then write_file "$POLICY_FILE" 644 "$(format_policy)"; fi
}

# The same condition as in the program, which otherwise ignores the file.
is_policy_protected() {
  [ ! -L "$POLICY_FILE" ] && [ "$(stat -L -c '%u %A' "$POLICY_DIR" "$POLICY_FILE" | grep -c '^0 .....-..-')" = 2 ]
}

# format_policy_pattern GROUPS: the groups are separated by `|`.
format_policy_pattern() {
  printf '^[[:space:]]*allow[[:space:]]+(%s)([[:space:]]+#.*|[[:space:]]*)$' "$1"
}

policy_lists() { grep -Eq "$(format_policy_pattern "$1")" "$POLICY_FILE"; }

report_policy() {
  allowed=
  for group in service instances database snap packages reboot disaster; do
    if policy_lists "$group"; then allowed=${allowed:+$allowed, }$group; fi
  done
  if [ -n "$allowed" ] && ! is_policy_protected; then
    allowed=
    warn policy-ignored "$POLICY_FILE allows nothing while it is a link, or a user other than root can change it or its directory." \
      "Run: chown root $POLICY_DIR $POLICY_FILE && chmod go-w $POLICY_DIR $POLICY_FILE"
  elif [ -n "$allowed" ] && [ -z "$ALLOW" ]; then
    warn policy-kept "$POLICY_FILE was kept and allows changes, so this key is not read-only." \
      'To make the member read-only for every key, use --access read-only.'
  elif [ -z "$allowed" ] && [ -n "$ALLOW" ]; then
    warn policy-kept "$POLICY_FILE was kept and allows no changes. To allow them, use --access restricted."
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

check_sshd() {
  # The address only selects Match blocks. Without --from, it is one that is reserved for documentation.
  case $FROM in '' | any) address=192.0.2.1 ;; *) address=${FROM%%[/,]*} ;; esac
  if ! SSHD_SETTINGS=$(sshd -T -C "user=$ACCOUNT,host=$address,addr=$address" 2>&1); then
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
    *) suggest_override force-command "ForceCommand in sshd_config overrides the key's command." "ForceCommand $FORCED_COMMAND" ;;
  esac
}

# ---- Actions

# The checks come before the first change. The key comes last, when everything that restricts it is in place.
install_access() {
  for tool in sudo visudo useradd runuser; do
    command -v "$tool" >/dev/null || fail "$tool is not installed" 'apt install sudo passwd util-linux'
  done
  SUDOERS=$(format_sudoers)
  validate_sudoers
  [ -d "${PROGRAM%/*}" ] || make_root_directory "${PROGRAM%/*}"
  write_file "$PROGRAM" 755 "$(print_program)"
  install_policy
  create_account
  write_file "$SUDOERS_FILE" 440 "$SUDOERS"
  verify_program
  install_keys
  check_sshd
  report_policy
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
  other_account=$(grep -m 1 ":$ACCOUNT_MARK:" /etc/passwd | cut -d : -f 1)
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
