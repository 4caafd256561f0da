# Verifies that storage pools and networks came up, because LXD reports ready even if they did not. Resources that were
# already unavailable before the upgrade are ignored.
. lib/daemon.sh
. lib/resources.sh
. lib/saved-settings.sh

define_check_resources() {
  describe snap read
  required member is_encoded_member_name; encoded_member=$value
  required wait is_wait_seconds; wait_s=$value
}

run_check_resources() {
  load_saved_settings
  deadline=$(($(date +%s) + wait_s))
  while :; do
    failure_reason=no-answer
    if is_ready && find_unavailable_resources "$encoded_member"; then
      newly_unavailable=
      for resource in $(printf '%s' "$unavailable" | tr , ' '); do
        case $saved_unavailable in *,"$resource",*) ;; *) newly_unavailable="$newly_unavailable,$resource" ;; esac
      done
      [ -n "$newly_unavailable" ] || finish_done
      failure_reason="unavailable resources=$(printf %.200s "${newly_unavailable#,}")"
    fi
    [ "$(date +%s)" -lt "$deadline" ] || failed "reason=$failure_reason"
    sleep 2
  done
}

# The step changes nothing, so it is sent again if its result was lost.
check_check_resources() {
  not_done
}
