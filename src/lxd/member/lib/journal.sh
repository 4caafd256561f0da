# Removes debug output from the journal of LXD's service before it leaves the member. With daemon.debug, LXD logs the
# body of every request and response, including join tokens and instance configuration.

# The start of an entry in the short-iso-precise format. The further lines of a multi-line entry do not have it.
JOURNAL_PREFIX='^[0-9][0-9][0-9][0-9]-[^ ]+ [^ ]+ [^ ]+: '
# LXD's own messages at the level info or above, in the formats of logrus and, up to LXD 5.0, of log15.
LXD_MESSAGE='time="[^"]*" level=(info|warning|error|fatal|panic) |t=[^ ]+ lvl=(info|warn|eror|crit) |Error: '
# The limit for any other line, such as one from systemd, the snap's scripts or a panic. journald splits a line after
# 48 KiB, and the further pieces of a debug line carry no level. They are either long or contain the escapes of a quoted
# body. As a bound in a pattern, this limit would cost GNU grep most of a second.
MAX_PLAIN_BYTES=500
# Debug lines that are short enough to pass as plain ones, and dqlite's tracing, which includes SQL.
DEBUG_MESSAGE='(time="[^"]*" level=(debug|trace)|t=[^ ]+ lvl=dbug|DEBUG|DBUG|TRACE|LIBDQLITE|LIBRAFT)'

drop_debug_lines() {
  awk -v prefix="$JOURNAL_PREFIX" -v own="^($LXD_MESSAGE)" -v debug="^$DEBUG_MESSAGE" -v limit="$MAX_PLAIN_BYTES" '
    match($0, prefix) {
      message = substr($0, RLENGTH + 1)
      if (message !~ debug && (message ~ own || (length(message) <= limit && !index(message, "\\")))) print
    }'
}
