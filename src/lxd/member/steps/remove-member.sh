# Removes a dead member from the cluster by force, which deletes its records. The step requires this run's database
# dump, a member without signs of life, and exactly the records that were approved.
#
#   node=ID         the member's row in the nodes table
#   records=SHA256  the hash of the output of print_member_records
. lib/database-dump.sh
. lib/dead-member.sh
. lib/removal-job.sh

# LXD copies images between the remaining members before and after the removal.
REMOVAL_TIMEOUT_S=1500

define_remove_member() {
  describe disaster change
  required run is_run_id; run_id=$value
  required node is_row_id; dead_id=$value
  required records is_sha256; approved_records=$value
  job_reason=removal-running
}

run_remove_member() { start_removal_job remove_dead_member; }

check_remove_member() { check_removal_job; }

remove_dead_member() {
  is_ready || end_removal_job failed reason=not-serving
  end_job_if_removed
  is_dump_intact || end_removal_job failed reason=no-dump
  member_records=$(print_member_records "$dead_id") || end_removal_job failed reason=no-answer
  [ "$(printf '%s' "$member_records" | sha256sum)" = "$approved_records  -" ] ||
    end_removal_job failed reason=records-changed
  is_member_silent "$dead_id" yes || end_removal_job failed "reason=$life_sign"
  percent_encode_hex "$row_name_hex"
  # LXD 5.21 reads `force=true` as false.
  call_lxd_api "$REMOVAL_TIMEOUT_S" DELETE "/1.0/cluster/members/$percent_encoded?force=1"
  removal_error=$lxd_error
  end_job_if_removed
  end_removal_job failed reason=removal-failed ${removal_error:+"$(print_error_values "$removal_error")"}
}

end_job_if_removed() {
  count_rows nodes "id=$dead_id" || end_removal_job failed reason=no-answer
  [ "$row_count" != 0 ] || end_removal_job 'done'
}
