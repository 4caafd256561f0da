"""Fakes for the processes that LXD runs alongside its daemon: LXCFS and one monitor per container.

Since LXD 5.21, each start of LXD launches a new LXCFS. An old one keeps running until the last container that uses it stops.

The fakes are idle processes with the real names: `lxcfs`, and `[lxc monitor] PATH NAME` with the command name `lxd`, because
the monitor is a child of that binary. Exits are logged to /lab/state/impact, where tests check the impact of a recovery.
"""
import os
from datetime import datetime, timezone

from answer import append, background, read, write

COMMON = "/var/snap/lxd/common"
LXCFS_PID = f"{COMMON}/lxcfs.pid"
IMPACT = "/lab/state/impact"


def record(event):
    append(IMPACT, f"{event} {datetime.now(timezone.utc):%Y-%m-%dT%H:%M:%SZ}")


class Fakes:
    def __init__(self, processes):
        self.processes = processes
        self.monitors = {}
        self.sessions = []
        self.served_by = {}  # instance name -> PID of its LXCFS
        self.lxcfs = None  # PID of the newest LXCFS, as in the PID file

    def _start(self, path, title):
        """Run `cat` on an idle pipe. It needs no arguments, so its whole command line can be the process title."""
        ours, theirs = os.pipe()
        pid = self.processes.start(path, [title], {0: ours})
        os.close(ours)
        return pid, theirs

    def start_session(self, title):
        pid, pipe = self._start("/opt/lab/fake/lxd", title)
        self.sessions.append((pid, pipe))
        return pid

    def end_sessions(self):
        """Close the write end of each pipe, which makes `cat` exit."""
        for _, pipe in self.sessions:
            os.close(pipe)
        self.sessions.clear()

    def start_lxcfs(self, force_new=False):
        if self.lxcfs is not None and not force_new:
            return
        before = self.lxcfs
        self.lxcfs, pipe = self._start("/opt/lab/fake/lxcfs", f"lxcfs {COMMON}/var/lib/lxcfs -p {LXCFS_PID}")
        write(LXCFS_PID, str(self.lxcfs))
        background(self._watch_lxcfs(self.lxcfs, pipe))
        self._end_if_unused(before)

    def _end_if_unused(self, pid):
        if pid is not None and pid != self.lxcfs and pid not in self.served_by.values():
            os.kill(pid, 15)

    async def _watch_lxcfs(self, pid, pipe):
        code = await self.processes.ended(pid)
        os.close(pipe)
        if pid == self.lxcfs:
            self.lxcfs = None
        elif code == -15:  # stopped because no instance was using it
            return
        affected = [name for name, own in self.served_by.items() if own == pid]
        record(f"lxcfs-died {len(affected)} instances running")

    def start_instances(self):
        """Start the previously running instances, as LXD does once it is online. Skip those that are already running."""
        for name in read("/lab/state/instances").split():
            if name not in self.monitors:
                title = f"[lxc monitor] {COMMON}/lxd/containers {name}"
                self.monitors[name] = self._start("/opt/lab/fake/lxd", title)
                self.served_by[name] = self.lxcfs
                background(self._watch_monitor(name))

    async def _watch_monitor(self, name):
        pid, pipe = self.monitors[name]
        code = await self.processes.ended(pid)
        os.close(pipe)
        del self.monitors[name]
        self._end_if_unused(self.served_by.pop(name))
        if code != -15:  # SIGTERM is how stop_instances() ends them, and it records that itself
            record(f"instance-died {name}")

    def stop_instances(self):
        names = sorted(self.monitors)
        for name in names:
            os.kill(self.monitors[name][0], 15)
        record(f"instances-stopped {' '.join(names) or '-'}")
