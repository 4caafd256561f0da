# The `noout` flag keeps Ceph from rebalancing while a host reboots. A run sets it on the host's own OSDs, never on the
# whole cluster, and first records which ones. It later clears only those, so a flag that someone else set stays.
. lib/ceph.sh

# load_noout_record RUN: sets $noout_file, and $noout_osds to the recorded OSDs. Fails if there is no record.
load_noout_record() {
  noout_file="$LOCKSTEP_DIR/$1/noout" noout_osds=
  [ -f "$noout_file" ] || return 1
  for osd_id in $(first_line "$noout_file" | tr -cd '0-9 '); do noout_osds="$noout_osds osd.$osd_id"; done
}

# Sets $osd_map to the lines of `ceph osd dump` that have the form `osd.0 up in ... exists,noout,up UUID`.
read_osd_map() {
  osd_map=$(call_ceph osd dump) || return 1
  osd_map=$(printf '%s\n' "$osd_map" | grep -aE '^osd\.[0-9]+ ')
}

# has_noout OSD: requires read_osd_map.
has_noout() {
  printf '%s\n' "$osd_map" | grep -aqE "^osd\\.${1#osd.} .*[ ,]noout[ ,]"
}
