# shellcheck shell=bash
# Bash completion for lockstep. To load it: source <(lockstep completion bash)

_lockstep() {
  local current=${COMP_WORDS[COMP_CWORD]} word line
  local -a words=()
  # Bash splits --option=value into three words. Without the "=", they mean the same.
  for word in "${COMP_WORDS[@]:1:COMP_CWORD-1}"; do
    [[ $word == = ]] || words+=("$word")
  done
  [[ $current == = ]] && current=
  COMPREPLY=()
  while IFS= read -r line; do
    case $line in
      :files) compopt -o default ;;
      :directories) compopt -o dirnames ;;
      *) COMPREPLY+=("${line%%$'\t'*}") ;;
    esac
  done < <(command lockstep __complete "${words[@]}" "$current" 2> /dev/null)
}

complete -F _lockstep lockstep
