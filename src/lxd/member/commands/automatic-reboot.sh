# Reports whether unattended-upgrades may reboot this host. It answers in the probe's output format and changes nothing.
# The part `automatic-reboot` is `on` or `off`, or empty if unattended-upgrades is not installed.
. lib/daemon.sh
. probe/frame.sh

define_automatic_reboot() {
  describe none read
  required nonce is_nonce; nonce=$value
}

run_automatic_reboot() {
  create_parts_dir
  record_probe_start
  capture_unlimited automatic-reboot print_automatic_reboot
  print_frame
}

print_automatic_reboot() {
  [ -x "$ROOT/usr/bin/unattended-upgrade" ] || return 0
  apt_settings=$(apt-config shell reboot Unattended-Upgrade::Automatic-Reboot/b \
    interval APT::Periodic::Unattended-Upgrade enable APT::Periodic::Enable) || return 1
  if has_setting "reboot='true'" && is_daily_upgrade_enabled; then echo on; else echo off; fi
}

has_setting() { echo "$apt_settings" | grep -qxE "$1"; }

# As apt.systemd.daily decides it. Its timer counts if it runs now, or will after the next boot.
is_daily_upgrade_enabled() {
  has_setting "interval='(always|0*[1-9].*)'" && ! has_setting "enable='0+'" || return 1
  [ "$(print_unit_property apt-daily-upgrade.service LoadState)" != masked ] || return 1
  [ "$(print_unit_property apt-daily-upgrade.timer ActiveState)" != inactive ] ||
    [ "$(print_unit_property apt-daily-upgrade.timer UnitFileState)" = enabled ]
}
