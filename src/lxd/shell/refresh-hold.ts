/**
 * Sets `$held` to 0 if refreshes of the LXD snap are held, 1 if not, and 2 if unknown. The file `$mark` records that
 * Lockstep placed the hold, so that an existing hold is never replaced or released.
 */
export const READ_REFRESH_HOLD = `mark="$C/lockstep/hold"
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
