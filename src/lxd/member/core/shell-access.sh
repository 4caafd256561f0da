# The entry point in `shell` access mode, where Lockstep sends the code with every request and applies the time limit.
. core/request.sh

# Prints the lines that describe the member's policy, for the probe. There is no policy in this mode.
print_policy() { :; }

main() {
  parse_request "$@"
  serve_request
}
