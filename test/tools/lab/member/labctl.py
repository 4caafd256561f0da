"""`labctl`: commands that the lab and the snap's scripts send to the member's init. Real members have no such tool."""
import os
import re

from answer import Answer, fail, read, write
from fakes import record
from snapd import install


class Labctl:
    def __init__(self, init):
        self.init = init

    async def command(self, argv, root):
        commands = {"lxcfs": self.lxcfs, "impact": self.impact, "instances-stop": self.instances_stop, "install": self.install,
                 "pending": self.pending, "pending-end": self.pending_end, "sshd-restart": self.sshd_restart,
                 "session": self.session, "session-end": self.session_end}
        if not root or not argv or argv[0] not in commands:
            return fail(f"usage: labctl {'|'.join(commands)} ... (as root)", 64)
        return await commands[argv[0]](*argv[1:])

    async def lxcfs(self):
        """Start LXCFS as the snap's start script does: a new process each time since LXD 5.21, or if a test requests it."""
        version = [int(part) for part in re.findall(r"\d+", self.init.snapd.version(self.init.snapd.revision))[:2]]
        self.init.fakes.start_lxcfs(force_new=version >= [5, 21] or os.path.exists("/lab/state/new-lxcfs"))
        return Answer()

    async def impact(self, *words):
        record(" ".join(words))
        return Answer()

    async def instances_stop(self):
        self.init.fakes.stop_instances()
        return Answer()

    async def install(self, revision):
        """Swap the installed revision without touching services: the result of refreshing a stopped snap."""
        install(revision)
        return Answer()

    async def pending(self, kind="auto-refresh", summary='Auto-refresh snap "lxd"', task='Download snap "lxd"'):
        """Record a change that stays in progress until `labctl pending-end`."""
        change = self.init.snapd.changes.add(kind, summary, [task])
        self.init.snapd.changes.begin(change, 0)
        write("/lab/state/pending", change["id"])
        return Answer(out=f"{change['id']}\n")

    async def pending_end(self):
        wanted = read("/lab/state/pending")
        for change in self.init.snapd.changes.all:
            if change["id"] == wanted:
                self.init.snapd.changes.end(change)
        return Answer()

    async def session(self):
        """Simulate an open `lxc monitor` session: a process in the cgroup scope that snapd would assign."""
        write("/lab/state/scope", "0::/user.slice/user-1000.slice/user@1000.service/app.slice/snap.lxd.lxc-lab.scope")
        pid = self.init.fakes.start_session("lxc monitor")
        mount = self.init.processes.start("/opt/host/usr/bin/mount", ["mount", "--bind", "/lab/state/scope", f"/proc/{pid}/cgroup"])
        return Answer(out=f"{pid}\n") if await self.init.processes.ended(mount) == 0 else fail("cannot bind-mount the fake cgroup scope of the session")

    async def session_end(self):
        self.init.fakes.end_sessions()
        return Answer()

    async def sshd_restart(self):
        """Restart only the listener. Open sessions continue, as with the real service."""
        os.kill(self.init.sshd, 15)
        await self.init.processes.ended(self.init.sshd)
        self.init.start_sshd()
        return Answer()
