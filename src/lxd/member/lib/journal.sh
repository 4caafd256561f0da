# Removes debug output from the journal of LXD's service before it leaves the member. With daemon.debug, LXD logs the
# body of every request and response, including join tokens and instance configuration.

# The start of an entry in the short-iso-precise format. The further lines of a multi-line entry do not have it.
JOURNAL_PREFIX='^[0-9]{4}-[^ ]+ [^ ]+ [^ ]+: '
# LXD's own messages at the level info or above, in the formats of logrus and, up to LXD 5.0, of log15.
LXD_MESSAGE='time="[^"]*" level=(info|warning|error|fatal|panic) |t=[^ ]+ lvl=(info|warn|eror|crit) |Error: '
# Any other line, such as one from systemd, the snap's scripts or a panic. journald splits a line after 48 KiB, and the
# further pieces of a debug line carry no level. They are either long or contain the escapes of a quoted body.
PLAIN_MESSAGE='[^\\]{0,500}$'
# Debug lines that are short enough to pass as plain ones, and dqlite's tracing, which includes SQL.
DEBUG_MESSAGE='(time="[^"]*" level=(debug|trace)|t=[^ ]+ lvl=dbug|DEBUG|DBUG|TRACE|LIBDQLITE|LIBRAFT)'

drop_debug_lines() {
  grep -avE "$JOURNAL_PREFIX$DEBUG_MESSAGE" | grep -aE "$JOURNAL_PREFIX($LXD_MESSAGE|$PLAIN_MESSAGE)"
}
