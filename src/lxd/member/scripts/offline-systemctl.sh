# Replaces systemctl for the packages' scripts while an installer runs. Its directory is first in their PATH.
#
# SYSTEMD_OFFLINE makes the real systemctl ignore every start, stop and restart. That alone breaks two kinds of calls:
# systemd 257 rejects `enable --now`, and an ignored query succeeds, so a script would wait for a daemon that is down.
set -u
export SYSTEMD_OFFLINE=1

for word; do
  shift
  case $word in
    --now) continue ;;
    is-active | is-failed | show | status) unset SYSTEMD_OFFLINE ;;
  esac
  set -- "$@" "$word"
done

# The units that were meant to start or restart are noted, because they may still run the old version.
case " $* " in
  *start\ *) echo "${DPKG_MAINTSCRIPT_PACKAGE:--} $*" >>"${RESTART_LOG:-/dev/null}" ;;
esac

PATH=${PATH##*"${0%/*}:"}
exec systemctl "$@"
