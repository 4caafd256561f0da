# The files of an upgrade, which the probe, staging and the upgrade steps all use.

# Accessible only to root. It holds lxd_N.snap, lxd_N.assert, the files extracted from the snap in read/, and `staged`.
STAGING_DIR="$ROOT/var/lib/lockstep/upgrade"
# Holds the snap's cohort key while it cannot be restored. It outlives the staging directory.
COHORT_FILE="$ROOT/var/lib/lockstep/cohort"
# The systemd timer that unblocks snap store access if Lockstep disappears during an upgrade.
STORE_TIMER=lockstep-store.timer
UNIT_DIR="$ROOT/etc/systemd/system"
