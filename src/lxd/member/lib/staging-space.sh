# require_staging_space DIRECTORY BYTES PLACE [REASON]: refuses unless more than BYTES are free. PLACE names it in the result.
require_staging_space() {
  free_blocks=$(stat -f -c '%a %S' "$1") || failed reason=free
  free_bytes=$((${free_blocks% *} * ${free_blocks#* }))
  [ "$free_bytes" -gt "$2" ] || refused "reason=${4:-disk-low}" "place=$3" "need=$2" "free=$free_bytes"
}
