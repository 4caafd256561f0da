# The member's settings from before an upgrade, which prepare-upgrade saves so that they can be restored.
. lib/json.sh
. lib/snapd.sh
. lib/upgrade-paths.sh

SAVED_SETTINGS_FILE="$STAGING_DIR/prepared"

# Loads the saved settings. If there are none, it sets the defaults and fails.
#
#   $saved_store        `closed` if snap store access was already blocked, otherwise `ours`
#   $saved_channel      the tracked channel
#   $saved_cohort       the cohort key, `+` if the key is unknown, or `no`
#   $saved_hold         `yes` if refreshes were held, otherwise `no`
#   $saved_unavailable  the storage pools and networks that were unavailable
load_saved_settings() {
  saved_store=ours saved_channel='' saved_cohort=no saved_hold=yes saved_unavailable=''
  [ -f "$SAVED_SETTINGS_FILE" ] || return 1
  while IFS= read -r line; do
    value=${line#*=}
    case ${line%%=*} in
      store) saved_store=$value ;;
      channel) saved_channel=$value ;;
      cohort) saved_cohort=$value ;;
      hold) saved_hold=$value ;;
      unavailable) saved_unavailable=$value ;;
    esac
  done <"$SAVED_SETTINGS_FILE" || failed reason=notes
  [ "$saved_cohort" != yes ] || saved_cohort=+
}

# Sets $tracked_channel, and $tracked_cohort to the cohort key, `+` if the key is unknown, or `no`. `snap list`
# abbreviates a channel's branch to an ellipsis and omits the key, so the details are read in those cases only.
read_snap_tracking() {
  tracked_channel='' tracked_cohort=no
  snap_table=$(timeout -k 1 15 snap list lxd) || return 1
  while read -r row_name _ _ row_channel _ row_notes; do
    [ "$row_name" = lxd ] || continue
    tracked_channel=$row_channel
    case ,$row_notes, in *,in-cohort,*) tracked_cohort=+ ;; esac
  done <<END
$snap_table
END
  case $tracked_cohort:$tracked_channel in
    +:* | *…) snap_table=$(print_tracking_details) || snap_table= ;;
    *) snap_table= ;;
  esac
  while read -r key value _; do
    case $value in '' | *[!A-Za-z0-9+=/._-]*) continue ;; esac
    case $key in
      tracking:) tracked_channel=$value ;;
      cohort:) tracked_cohort=$value ;;
    esac
  done <<END
$snap_table
END
  [ -n "$tracked_channel" ]
}

# snapd's API comes first, because `snap info` contacts the snap store and takes 30 s if that is unreachable.
print_tracking_details() {
  if [ -e "$SNAPD_API_SOCKET" ] && command -v curl >/dev/null &&
    snap_json=$(timeout -k 1 10 curl -q -s -f --unix-socket "$SNAPD_API_SOCKET" http://localhost/v2/snaps/lxd); then
    echo "tracking: $(select_json_in "$snap_json" result/tracking-channel)"
    echo "cohort: $(select_json_in "$snap_json" result/cohort-key)"
  else
    timeout -k 1 45 snap info --verbose lxd
  fi
}
