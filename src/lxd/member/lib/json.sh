# The only reader of JSON in this program. It selects values by their path, so neither the order of the fields nor an
# unknown field affects the result, and only what the caller names is printed.

# select_json PATH [FIELD...]: reads a JSON object from standard input and prints one line for each value at PATH.
#
#   select_json 'metadata/*/status'              Online
#   select_json 'metadata/*' name config/size    {"name":"local","size":"5GiB"}
#
# PATH has keys and array indexes, and `*` matches any of them. A string is printed without its quotes, but with its
# escapes. With FIELDs, each line is an object that has those of them that exist, in the order of the arguments.
#
# Fails if the object is incomplete, or if PATH does not exist up to its first `*`. Text around the object, such as a
# warning of `lxc`, is ignored. The input is split at quotes and never held as a whole, so the cost is linear.
select_json() {
  json_path=$1
  shift
  awk -v path_text="$json_path" -v fields_text="$*" '
    BEGIN {
      RS = "\""
      depth = required_depth = 0
      copy_depth = -1
      path_depth = split(path_text, path, "/")
      while (required_depth < path_depth && path[required_depth + 1] != "*") required_depth++
      field_count = split(fields_text, fields, " ")
      for (i = 1; i <= field_count; i++) {
        key_count = split(fields[i], keys, "/")
        field_path = ""
        for (j = 1; j <= key_count; j++) field_path = field_path SUBSEP keys[j]
        field_at[field_path] = i
        fields[i] = keys[key_count]
      }
    }
    function begin_value() {
      if (copy_depth >= 0) return
      on_path[depth] = depth == 0 ||
        (on_path[depth - 1] && (depth > path_depth || path[depth] == "*" || path[depth] == (key[depth] "")))
      if (!on_path[depth]) return
      if (depth == required_depth) is_found = 1
      if (depth > path_depth) below[depth] = below[depth - 1] SUBSEP key[depth]
      if (field_count ? (below[depth] in field_at) : (depth == path_depth)) { copy_depth = depth; copy = "" }
    }
    function end_value() {
      in_scalar = 0
      if (depth == copy_depth) {
        copy_depth = -1
        if (field_count) selected[field_at[below[depth]]] = copy
        else print (substr(copy, 1, 1) == RS ? substr(copy, 2, length(copy) - 2) : copy)
      } else if (depth == path_depth && on_path[depth]) print_fields()
      if (depth == 0) is_complete = 1
    }
    function print_fields(  n, pairs) {
      for (n = 1; n <= field_count; n++) if (n in selected) {
        pairs = pairs "," RS fields[n] RS ":" selected[n]
        delete selected[n]
      }
      print "{" substr(pairs, 2) "}"
    }
    function read_character(c,  is_closing) {
      is_closing = c == "}" || c == "]"
      if (is_closing || c == ",") {
        if (in_scalar) end_value()
        if (in_array[depth]) key[depth]++
        expects_key = !is_closing && !in_array[depth]
      } else if (c == ":") expects_key = 0
      else if (c == "{" || c == "[") {
        begin_value()
        key[++depth] = 0
        in_array[depth] = c == "["
        expects_key = c == "{"
      } else if (expects_key) key[depth] = ""
      else if (!in_scalar) { begin_value(); in_scalar = 1 }
      if (copy_depth >= 0) copy = copy c
      if (is_closing) { depth--; end_value() }
    }
    is_complete { next }
    in_string {
      # After an odd number of backslashes, the quote is part of the string.
      in_string = substr($0, length($0)) == "\\" && match($0, "\\\\+$") && RLENGTH % 2
      if (expects_key) key[depth] = key[depth] $0
      if (copy_depth >= 0) copy = copy $0 RS
      next
    }
    depth || index($0, "{") {
      text = (depth ? $0 : substr($0, index($0, "{"))) RS
      text_length = length(text)
      for (i = 1; i <= text_length && !is_complete; i++) {
        character = substr(text, i, 1)
        if (character > " ") read_character(character)
      }
      in_string = 1
    }
    END { exit !(is_complete && is_found) }'
}

# select_json_in TEXT PATH [FIELD...]: the same for an object in a variable.
select_json_in() {
  printf '%s' "$1" | { shift && select_json "$@"; }
}
