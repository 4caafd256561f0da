# patch.global.sql, which LXD runs against its global database on its next start and then deletes. A run recognizes its
# own file by the first line, and never touches a patch file from any other source.

# select_patch_files RUN: sets the variables for that run's patch file. RUN must be a validated run ID.
#
#   $patch_file      the file that LXD reads
#   $patch_header    its first line, an SQL comment that names the run
#   $patch_draft     the temporary file that is written first
#   $patch_log_dir   the run's directory, which holds patch.log and a copy of the patch file
select_patch_files() {
  patch_file="$DATABASE_DIR/patch.global.sql"
  patch_header="-- lockstep $1"
  patch_draft="$DATABASE_DIR/.lockstep.$1.sql"
  patch_log_dir="$LOCKSTEP_DIR/$1"
}

# Tests that the patch file is a regular file of the selected run.
is_own_patch() {
  [ -f "$patch_file" ] && [ ! -L "$patch_file" ] && [ "$(first_line "$patch_file")" = "$patch_header" ]
}

# Tests whether anything is at the patch file's path, even a dangling symlink.
has_any_patch() {
  [ -e "$patch_file" ] || [ -L "$patch_file" ]
}
