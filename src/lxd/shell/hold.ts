/** Whether refreshes are held. A hold that was there before is never replaced nor released: a file, `mark`, says that one is ours. */
export const HELD = `mark="$C/lockstep/hold"
is_held() {
  table=$(timeout -k 1 15 snap list lxd) || return 2
  while read -r name _ _ _ _ notes; do
    [ "$name" = lxd ] && case ",$notes," in *,held,*) return 0 ;; *) return 1 ;; esac
  done <<TABLE
$table
TABLE
  return 2
}
is_held; held=$?
`;
