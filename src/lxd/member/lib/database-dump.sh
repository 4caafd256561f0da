# A run's SQL dump of the global database: global.sql in the run's directory, next to its hash. It contains secrets, so
# only root can read it and it never leaves the member.

is_dump_intact() {
  (cd "$LOCKSTEP_DIR/$run_id" && sha256sum --status -c global.sql.sha256) 2>/dev/null
}
