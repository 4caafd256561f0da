/**
 * Probe section that reads the API extension list and the schema versions from an lxd ELF binary without running it.
 * The list is a Go slice, found in three steps: the name of the first extension, the `{pointer, length}` entry that
 * points to that name, and the `{pointer, length, capacity}` header that points to that entry. If the search does not
 * yield exactly one list, the binary is reported as unmeasured. A shell function that fails stores the reason in
 * `$why`.
 */

/**
 * `word N` prints a number as eight hex bytes in the ELF file's byte order. `numbers FILE OFFSET LENGTH` prints the
 * 64-bit numbers in that range of the file.
 */
const NUMBERS = `word() {
  hex=$(printf %016x "$1") bytes=
  while [ -n "$hex" ]; do
    rest=\${hex#??} byte=\${hex%"\${hex#??}"} hex=$rest
    if [ "$order" = big ]; then bytes="$bytes $byte"; else bytes="$byte $bytes"; fi
  done
  echo $bytes
}
numbers() { timeout 2 od -An -v -tu8 "--endian=$order" -w16 -j "$2" -N "$3" "$1"; }
`;

/**
 * `seek FILE HEX…` prints the offsets of a byte sequence. grep splits its input at newlines, so if the sequence
 * contains a newline, that byte is swapped, in both the file and the pattern, with a byte that the sequence does not
 * contain.
 */
const SEEK = `seek() {
  file=$1 pattern= other=
  shift
  case " $* " in
    *' 0a '*) for other in 1 2 3 4 5 6 7; do case " $* " in *" 0$other "*) ;; *) break ;; esac; done ;;
  esac
  for byte in "$@"; do
    [ "$byte" = 0a ] && byte=0$other
    pattern="$pattern\\\\x$byte"
  done
  if [ -z "$other" ]; then timeout -k 1 5 grep -obUaP "$pattern" "$file"
  else timeout -k 1 5 tr "\\\\n\\\\00$other" "\\\\00$other\\\\n" <"$file" | timeout -k 1 5 grep -obUaP "$pattern"
  fi | while IFS=: read -r at _; do
    case $at in ''|*[!0-9]*) ;; *) echo "$at" ;; esac
  done
}
`;

/**
 * `header FILE` parses an ELF64 header and sets `$order` (the byte order) and `$segments` (`address,offset,size` of
 * each loaded segment). `address OFFSET` converts a file offset to a memory address. Both fixed-address and
 * position-independent binaries work, because linkers write a Go binary's pointers in place. If a linker leaves them to
 * relocations only, the API extension list is not found.
 */
const HEADER = `header() {
  file=$1 why=not-elf
  set -- $(timeout 2 od -An -v -tu1 -w8 -N 6 "$file")
  [ "$*" = "127 69 76 70 2 1" ] || [ "$*" = "127 69 76 70 2 2" ] || return 1
  order=little
  [ "$6" = 2 ] && order=big
  set -- $(timeout 2 od -An -v -tu2 "--endian=$order" -w64 -N 64 "$file")
  why=header
  [ $# = 32 ] || return 1
  shift 8
  why="elf-type-$1"
  [ "$1" = 2 ] || [ "$1" = 3 ] || return 1
  shift 19
  why=program-headers count=$2
  [ "$1" = 56 ] && [ "$count" -le 64 ] || return 1
  set -- $(numbers "$file" 32 8)
  [ $# = 1 ] || return 1
  set -- $(numbers "$file" "$1" $((count * 56)))
  segments=
  while [ $# -ge 7 ]; do
    if [ "$order" = little ]; then type=$(($1 % 4294967296)); else type=$(($1 / 4294967296)); fi
    [ "$type" = 1 ] && segments="$segments $3,$2,$5"
    shift 7
  done
  [ -n "$segments" ]
}
address() {
  for segment in $segments; do
    from=\${segment%%,*} size=\${segment##*,} to=\${segment#*,}
    to=\${to%,*}
    if [ "$1" -ge "$to" ] && [ "$1" -lt $((to + size)) ]; then echo $((from + $1 - to)); return 0; fi
  done
  return 1
}
`;

/**
 * `list` finds the API extension list and fails unless there is exactly one of plausible length. It sets `$array` (the
 * file offset of the first entry), `$count` and `$schemas`.
 */
const LIST = `list() {
  file=$1 array= count= schemas= why=no-list
  timeout -k 1 5 grep -aobUE 'storage_zfs_remove_snapshots|INSERT INTO schema \\(version, updated_at\\) VALUES \\([0-9]+, strftime' "$file" >"$2.hits"
  while IFS=: read -r at text; do
    case $text in
      INSERT*) text=\${text%, strftime}; schemas="$schemas \${text##*\\(}"; continue ;;
    esac
    place=$(address "$at") || continue
    for entry in $(seek "$file" $(word "$place") $(word 28)); do
      pointer=$(address "$entry") || continue
      for slice in $(seek "$file" $(word "$pointer")); do
        set -- "$1" "$2" $(numbers "$file" $((slice + 8)) 16)
        [ $# = 4 ] && [ "$3" = "$4" ] && [ "\${#3}" -le 4 ] && [ "$3" -gt 50 ] && [ "$3" -lt 5000 ] || continue
        why=several-lists
        case $array:$count in :|"$entry:$3") array=$entry count=$3 ;; *) return 1 ;; esac
      done
    done
  done <"$2.hits"
  [ -n "$array" ]
}
`;

/**
 * `names` outputs the offset and length of each extension name, then the bytes of all names once, in file order: about
 * 7 kB out of a 500 kB range. No reader in the pipeline exits before its writer, because some versions of uutils `tail`
 * crash on a closed pipe and the host reports the crash to its administrator.
 */
const NAMES = `names() {
  file=$1 out=$2 low= high=0 cut= spots= base=0 end=0 shift0=0 why=entries
  numbers "$file" "$array" $((count * 16)) >"$out.entries"
  while read -r pointer length; do
    [ "\${#pointer}" -le 15 ] && [ "\${#length}" -le 3 ] && [ "$length" -gt 0 ] && [ "$length" -lt 200 ] || return 1
    if [ "$pointer" -lt "$base" ] || [ "$pointer" -ge "$end" ]; then
      end=0
      for segment in $segments; do
        from=\${segment%%,*} size=\${segment##*,} to=\${segment#*,}
        if [ "$pointer" -ge "$from" ] && [ "$pointer" -lt $((from + size)) ]; then
          base=$from end=$((from + size)) shift0=$((\${to%,*} - from))
        fi
      done
      [ "$end" -gt 0 ] || return 1
    fi
    at=$((pointer + shift0))
    spots="$spots $at:$length"
    if [ -z "$low" ] || [ "$at" -lt "$low" ]; then low=$at; fi
    if [ $((at + length)) -gt "$high" ]; then high=$((at + length)); fi
  done <"$out.entries"
  why=span
  [ $((high - low)) -le 8388608 ] || return 1
  for spot in $spots; do
    at=$((\${spot%:*} - low))
    cut="$cut,$((at + 1))-$((at + \${spot#*:}))"
  done
  echo "entries$spots" >>"$out"
  echo names >>"$out"
  timeout 3 head -c "$high" "$file" | tail -c $((high - low)) | tr '\\n\\000' '  ' | cut -b "\${cut#,}" >>"$out"
}
`;

const MEASURE = `measure() {
  echo "key $3" >"$2"
  if header "$1" && list "$1" "$2"; then
    printf 'count %s\\nschemas%s\\n' "$count" "$schemas" >>"$2"
    names "$1" "$2" || echo "nameless $why" >>"$2"
  else
    echo "error $why" >>"$2"
  fi
  echo 0 >"$2.rc"
}
`;

/**
 * `binaries` measures the binary of each installed revision (the current one first), of the staged revision, and of the
 * running daemon if that is a different file. A binary whose key (revision, size, mtime and inode) Lockstep already
 * knows is listed but not read again.
 */
const BINARIES = `binaries() {
  current=$(readlink "$S/current" 2>/dev/null)
  current=\${current##*/}
  pid=; [ -r "$C/lxd.pid" ] && { read -r pid <"$C/lxd.pid" || :; }
  case $pid in ''|*[!0-9]*) pid=0 ;; esac
  set --
  for dir in "$S/$current" "$S"/*; do
    rev=\${dir##*/}
    case $rev in ''|current|*[!0-9x]*) continue ;; esac
    case " $* " in *"/$rev/"*) continue ;; esac
    for f in "$dir/sbin/lxd" "$dir/bin/lxd"; do
      if [ -f "$f" ]; then set -- "$@" "$f"; break; fi
    done
    [ $# -ge 8 ] && break
  done
  if next_binary; then case " $* " in *"/$next/"*) ;; *) set -- "$@" "$file" ;; esac; fi
  [ -e "$P/$pid/exe" ] && set -- "$@" "$P/$pid/exe"
  {
    echo "current $current"
    if [ "$pid" != 0 ] && [ -e "$P/$pid" ]; then echo "pid $pid"; printf 'exe %s\\n' "$(readlink "$P/$pid/exe")"; fi
  } >"$T/binaries" 2>/dev/null
  n=0 keys=
  [ $# = 0 ] || stat -Lc '%s %Y %i %d %n' "$@" 2>/dev/null >"$T/stats" || :
  [ -e "$T/stats" ] && while read -r size time inode device f; do
    case $f in
      "$P"/*)
        case $keys in *" $size:$time:$inode:$device="*) same=\${keys#*" $size:$time:$inode:$device="}; echo "running \${same%% *}" >>"$T/binaries"; continue ;; esac
        rev=running ;;
      "$G"/*) rev=$next ;;
      *) rev=\${f#"$S/"}; rev=\${rev%%/*} ;;
    esac
    key="$rev:$size:$time:$inode"
    keys="$keys $size:$time:$inode:$device=$key "
    if [ "$rev" = running ]; then echo "running $key" >>"$T/binaries"; fi
    echo "binary $key $rev \${f#"$R"}" >>"$T/binaries"
    case $KNOWN in *" $key "*) ;; *) n=$((n + 1)); (measure "$f" "$T/binary-$n" "$key") & ;; esac
  done <"$T/stats"
  echo 0 >"$T/binaries.rc"
  wait
}
`;

export const BINARY_SCRIPT = NUMBERS + SEEK + HEADER + LIST + NAMES + MEASURE + BINARIES;
