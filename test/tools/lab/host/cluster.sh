# Joins the booted members into one LXD cluster.
# shellcheck shell=bash

form_cluster() {
  local member token
  for member in $(members); do wait_for "$BOOT_SECONDS" "the daemon of $member" on "$member" "${ADMIN[@]}" waitready --timeout 30; done
  seed m1 <<S
config:
  core.https_address: $(ip_of m1):8443
  images.auto_update_interval: "0"
cluster:
  server_name: m1
  enabled: true
S
  [ -z "${LOCKSTEP_LAB_STANDBYS:-}" ] || on m1 "$CLIENT" config set "cluster.max_standby=$LOCKSTEP_LAB_STANDBYS"
  for member in $(members | tail -n +2); do
    token=$(on m1 "$CLIENT" cluster add "$member" 2> /dev/null | tail -1)
    seed "$member" <<S
cluster:
  enabled: true
  server_name: $member
  server_address: $(ip_of "$member"):8443
  cluster_token: $token
S
  done
}

seed() { on "$1" "${ADMIN[@]}" init --preseed; }

all_online() {
  local online
  online=$(on m1 timeout 5 "$CLIENT" cluster list -f csv 2> /dev/null | grep -c ',ONLINE,')
  [ "$online" = "$(members | wc -l)" ]
}
