# Finds the installed packages that a request names, as advisories do: by their own name or that of their source.

is_package_name() {
  case $value in [!a-z0-9]* | *[!a-z0-9+.-]*) return 1 ;; esac
  [ "${#value}" -le 100 ]
}

# print_named_packages NAME,...: prints NAME PACKAGE SOURCE for each match in $query_dir/installed. The source is `-` if
# only the package's own name matches.
#
# A kernel is built from several sources. `linux` stands for all of them, and a flavor such as `linux-hwe-6.8` also for
# `linux-signed-hwe-6.8` and `linux-meta-hwe-6.8`.
print_named_packages() {
  awk -v list="$1" '
    BEGIN { count = split(list, names, ",") }
    NR == FNR { if ($1 ~ /^(linux-(image|modules|headers)|(proxmox|pve)-kernel)-/) is_kernel[$3] = 1; next }
    {
      package = $1; sub(/:.*/, "", package)
      flavor = $3; sub(/-(signed|meta)/, "", flavor)
      for (i = 1; i <= count; i++) {
        name = names[i] ""
        if (name == $3 || ($3 in is_kernel && (name == "linux" || name == flavor))) print name, $1, $3
        else if (name == package) print name, $1, "-"
      }
    }' "$query_dir/installed" "$query_dir/installed"
}

# print_unmatched_names NAME,...
print_unmatched_names() {
  for package_name in $(echo "$1" | tr , ' '); do
    [ -n "$(print_named_packages "$package_name")" ] || echo "$package_name"
  done
}

# print_exception_pins NAME,...: the pins also cover packages that are not installed yet, such as a new kernel's.
print_exception_pins() {
  {
    echo "$1" | tr , '\n' | sed 's/.*/&:any src:&:any/'
    print_named_packages "$1" | awk '$3 != "-" { print "src:" $3 ":any" }'
  } | sort -u | paste -s -d ' ' | awk '{ printf "Package: %s\nPin: version *\nPin-Priority: -1\n\n", $0 }'
}
