# Reads the API extension list and the schema versions from the lxd binary $elf_file without running it. The list is a
# Go slice, found in three steps: the name of the first extension, the {pointer, length} entry that points to that name,
# and the {pointer, length, capacity} header that points to that entry. If the search does not yield exactly one list,
# the binary is reported as unmeasured. A function that fails stores the reason in $elf_error.

FIRST_EXTENSION=storage_zfs_remove_snapshots
SCHEMA_INSERT_PATTERN='INSERT INTO schema \(version, updated_at\) VALUES \([0-9]+, strftime'

# print_elf_word NUMBER: prints the number as eight hex bytes in the file's byte order.
print_elf_word() {
  hex=$(printf %016x "$1") bytes=
  while [ -n "$hex" ]; do
    byte=${hex%"${hex#??}"} hex=${hex#??}
    if [ "$byte_order" = big ]; then bytes="$bytes $byte"; else bytes="$byte $bytes"; fi
  done
  echo "$bytes"
}

# print_elf_numbers OFFSET LENGTH: prints the 64-bit numbers in that range of the file, two per line.
print_elf_numbers() {
  timeout 2 od -An -v -tu8 "--endian=$byte_order" -w16 -j "$1" -N "$2" "$elf_file"
}

# print_elf_offsets HEX_BYTE...: prints the offsets of a byte sequence. grep splits its input at newlines, so if the
# sequence contains a newline, that byte is swapped, in both the file and the pattern, with a byte that the sequence
# does not contain.
print_elf_offsets() {
  byte_pattern='' substitute=''
  case " $* " in
    *' 0a '*)
      for substitute in 1 2 3 4 5 6 7; do
        case " $* " in *" 0$substitute "*) ;; *) break ;; esac
      done
      ;;
  esac
  for byte in "$@"; do
    [ "$byte" = 0a ] && byte=0$substitute
    byte_pattern="$byte_pattern\\x$byte"
  done
  if [ -z "$substitute" ]; then
    timeout -k 1 5 grep -obUaP "$byte_pattern" "$elf_file"
  else
    timeout -k 1 5 tr "\\n\\00$substitute" "\\00$substitute\\n" <"$elf_file" |
      timeout -k 1 5 grep -obUaP "$byte_pattern"
  fi | while IFS=: read -r offset _; do
    case $offset in '' | *[!0-9]*) ;; *) echo "$offset" ;; esac
  done
}

# Parses the ELF64 header. Sets $byte_order, and $segments to a word ADDRESS,OFFSET,SIZE per loaded segment.
read_elf_header() {
  elf_error=not-elf
  # The magic number, the class (64-bit) and the byte order.
  # shellcheck disable=SC2046 # The numbers are split on purpose.
  set -- $(timeout 2 od -An -v -tu1 -w8 -N 6 "$elf_file")
  case $* in
    '127 69 76 70 2 1') byte_order=little ;;
    '127 69 76 70 2 2') byte_order=big ;;
    *) return 1 ;;
  esac
  elf_error=header
  # shellcheck disable=SC2046 # The numbers are split on purpose.
  set -- $(timeout 2 od -An -v -tu2 "--endian=$byte_order" -w64 -N 64 "$elf_file")
  [ $# = 32 ] || return 1
  # e_type: a fixed-address or a position-independent executable.
  shift 8
  elf_error="elf-type-$1"
  [ "$1" = 2 ] || [ "$1" = 3 ] || return 1
  # e_phentsize and e_phnum
  shift 19
  elf_error=program-headers header_count=$2
  [ "$1" = 56 ] && [ "$header_count" -le 64 ] || return 1
  # e_phoff
  # shellcheck disable=SC2046 # The numbers are split on purpose.
  set -- $(print_elf_numbers 32 8)
  [ $# = 1 ] || return 1
  # shellcheck disable=SC2046 # The numbers are split on purpose.
  set -- $(print_elf_numbers "$1" $((header_count * 56)))
  segments=
  while [ $# -ge 7 ]; do
    # p_type is the first 32 bits, and 1 is PT_LOAD.
    if [ "$byte_order" = little ]; then segment_type=$(($1 % 4294967296)); else segment_type=$(($1 / 4294967296)); fi
    [ "$segment_type" = 1 ] && segments="$segments $3,$2,$5"
    shift 7
  done
  [ -n "$segments" ]
}

# split_elf_segment ADDRESS,OFFSET,SIZE
split_elf_segment() {
  segment_address=${1%%,*} segment_size=${1##*,} segment_offset=${1#*,}
  segment_offset=${segment_offset%,*}
}

# print_elf_address OFFSET: converts a file offset to a memory address. This also works for a position-independent
# binary, because linkers write a Go binary's pointers in place. If a linker leaves them to relocations only, the API
# extension list is not found.
print_elf_address() {
  for segment in $segments; do
    split_elf_segment "$segment"
    if [ "$1" -ge "$segment_offset" ] && [ "$1" -lt $((segment_offset + segment_size)) ]; then
      echo $((segment_address + $1 - segment_offset))
      return 0
    fi
  done
  return 1
}

# Fails unless there is exactly one API extension list of plausible length. Sets $list_offset (the file offset of its
# first entry), $extension_count and $schema_versions.
find_extension_list() {
  list_offset='' extension_count='' schema_versions='' elf_error=no-list
  timeout -k 1 5 grep -aobUE "$FIRST_EXTENSION|$SCHEMA_INSERT_PATTERN" "$elf_file" >"$elf_report.hits"
  while IFS=: read -r offset text; do
    case $text in
      INSERT*)
        text=${text%, strftime}
        schema_versions="$schema_versions ${text##*\(}"
        continue
        ;;
    esac
    name_address=$(print_elf_address "$offset") || continue
    # shellcheck disable=SC2046 # The bytes are split on purpose.
    for entry in $(print_elf_offsets $(print_elf_word "$name_address") $(print_elf_word "${#FIRST_EXTENSION}")); do
      entry_address=$(print_elf_address "$entry") || continue
      for slice in $(print_elf_offsets $(print_elf_word "$entry_address")); do
        # The slice's length and capacity.
        set -- $(print_elf_numbers $((slice + 8)) 16)
        [ $# = 2 ] && [ "$1" = "$2" ] && [ "${#1}" -le 4 ] && [ "$1" -gt 50 ] && [ "$1" -lt 5000 ] || continue
        elf_error=several-lists
        case $list_offset:$extension_count in
          : | "$entry:$1") list_offset=$entry extension_count=$1 ;;
          *) return 1 ;;
        esac
      done
    done
  done <"$elf_report.hits"
  [ -n "$list_offset" ]
}

# Appends to $elf_report the offset and length of each extension name, then the bytes of all names once, in file order:
# about 7 kB out of a 500 kB range. No reader in the pipeline exits before its writer, because some versions of uutils
# `tail` crash on a closed pipe and the host reports the crash to its administrator.
report_extension_names() {
  name_spans='' first_byte='' last_byte=0 mapped_start=0 mapped_end=0 address_to_offset=0 elf_error=entries
  print_elf_numbers "$list_offset" $((extension_count * 16)) >"$elf_report.entries"
  while read -r pointer length; do
    [ "${#pointer}" -le 15 ] && [ "${#length}" -le 3 ] && [ "$length" -gt 0 ] && [ "$length" -lt 200 ] || return 1
    # Most names are in the same segment as the previous one.
    if [ "$pointer" -lt "$mapped_start" ] || [ "$pointer" -ge "$mapped_end" ]; then
      mapped_end=0
      for segment in $segments; do
        split_elf_segment "$segment"
        if [ "$pointer" -ge "$segment_address" ] && [ "$pointer" -lt $((segment_address + segment_size)) ]; then
          mapped_start=$segment_address mapped_end=$((segment_address + segment_size))
          address_to_offset=$((segment_offset - segment_address))
        fi
      done
      [ "$mapped_end" -gt 0 ] || return 1
    fi
    offset=$((pointer + address_to_offset))
    name_spans="$name_spans $offset:$length"
    if [ -z "$first_byte" ] || [ "$offset" -lt "$first_byte" ]; then first_byte=$offset; fi
    if [ $((offset + length)) -gt "$last_byte" ]; then last_byte=$((offset + length)); fi
  done <"$elf_report.entries"
  elf_error=span
  [ $((last_byte - first_byte)) -le 8388608 ] || return 1
  byte_ranges=
  for span in $name_spans; do
    offset=$((${span%:*} - first_byte))
    byte_ranges="$byte_ranges,$((offset + 1))-$((offset + ${span#*:}))"
  done
  printf 'entries%s\nnames\n' "$name_spans" >>"$elf_report"
  timeout 3 head -c "$last_byte" "$elf_file" | tail -c $((last_byte - first_byte)) | tr '\n\000' '  ' |
    cut -b "${byte_ranges#,}" >>"$elf_report"
}
