# Validation of `key=value` arguments. A value can contain only the characters that is_safe_word accepts, so it has no
# whitespace, quotes, wildcards or shell operators. Each command then narrows it further with a validator. Values are
# only ever assigned to variables: nothing here or in any command uses eval.

MAX_REQUEST_LENGTH=65536

is_safe_word() {
  case $1 in '' | *[!A-Za-z0-9@._:+,/=%-]*) return 1 ;; esac
}

# load_arguments [key=value...]: stores the arguments in $UNCLAIMED, separated and surrounded by spaces.
load_arguments() {
  UNCLAIMED=" ${*:+$* }"
  [ "${#UNCLAIMED}" -le "$MAX_REQUEST_LENGTH" ] && [ $# -le 64 ] || reject 'the request is too long' reason=bad-argument
  for argument in "$@"; do
    is_safe_word "$argument" || reject 'an argument contains a forbidden character' reason=bad-argument
    case ${argument%%=*} in
      "$argument" | '' | *[!a-z0-9-]*) reject 'an argument is not of the form key=value' reason=bad-argument ;;
    esac
  done
}

# optional KEY VALIDATOR...: sets $value to the validated argument. If there is none, it empties $value and fails.
optional() {
  key=$1 value=
  shift
  case $UNCLAIMED in *" $key="*) ;; *) return 1 ;; esac
  remainder=${UNCLAIMED#*" $key="}
  value=${remainder%%' '*}
  UNCLAIMED="${UNCLAIMED%%" $key="*} ${remainder#*' '}"
  [ -n "$value" ] && "$@" || reject "invalid value for $key" reason=bad-argument "key=$key"
}

# required KEY VALIDATOR...: sets $value to the validated argument.
required() {
  optional "$@" || reject "missing argument $1" reason=bad-argument "key=$1"
}

# An argument that no definition has claimed is unknown or was given twice.
reject_unclaimed() {
  [ "$UNCLAIMED" != ' ' ] || return 0
  key=${UNCLAIMED#' '}
  key=${key%%=*}
  [ "${#key}" -le 40 ] || key=too-long
  reject "unknown or repeated argument $key" reason=bad-argument "key=$key"
}

# The validators test $value.

# is_integer MIN MAX: a decimal number without a sign or leading zeros, which arithmetic would read as octal.
is_integer() {
  case $value in '' | *[!0-9]* | 0?* | ???????????*) return 1 ;; esac
  [ "$value" -ge "$1" ] && [ "$value" -le "$2" ]
}

# is_one_of WORD...
is_one_of() {
  for choice in "$@"; do [ "$value" != "$choice" ] || return 0; done
  return 1
}

# is_list_of MAX_ITEMS VALIDATOR...: a comma-separated list of at least one item.
is_list_of() {
  list=$value items="$value," items_left=$1
  shift
  while [ -n "$items" ]; do
    value=${items%%,*} items=${items#*,} items_left=$((items_left - 1))
    [ "$items_left" -ge 0 ] && [ -n "$value" ] && "$@" || return 1
  done
  value=$list
}

is_wait_seconds() { is_integer 1 7200; }

is_run_id() {
  case $value in r[0-9a-z][0-9a-z][0-9a-z][0-9a-z][0-9a-z][0-9a-z]) ;; *) return 1 ;; esac
}

is_installation_id() {
  case $value in '' | [!A-Za-z0-9]* | *[!A-Za-z0-9.-]*) return 1 ;; esac
  [ "${#value}" -le 64 ]
}

# INSTALLATION:RUN
is_lock_owner() {
  owner_text=$value
  case $owner_text in *:*) ;; *) return 1 ;; esac
  value=${owner_text%%:*} && is_installation_id && value=${owner_text#*:} && is_run_id && value=$owner_text
}

# The name of a person, reduced by Lockstep to one word.
is_person() {
  case $value in '' | *[!A-Za-z0-9@._:+-]*) return 1 ;; esac
  [ "${#value}" -le 80 ]
}

is_sha256() {
  case $value in *[!0-9a-f]*) return 1 ;; esac
  [ "${#value}" = 64 ]
}

# A snap revision, which is x1 or the like for a locally installed snap, or a package's version with `%` for each `~`.
is_revision() {
  if ! is_snap; then
    case $value in [!0-9]* | *[!A-Za-z0-9.+:%-]*) return 1 ;; esac
    value=$(printf %s "$value" | tr % '~')
    return
  fi
  case ${value#x} in '' | 0* | *[!0-9]* | ??????????*) return 1 ;; esac
}
