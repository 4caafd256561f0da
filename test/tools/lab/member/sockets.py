"""The socket units of a lab member, and the snapd, user-daemon and activate services."""
import asyncio
import os
import socket

from answer import background
from unit import Unit, ready, settled

LXD_GROUP = 101


class UserDaemon(Unit):
    """snap.lxd.user-daemon.service: its API is not modeled, but a connection activates the main daemon, as on a real host."""

    def __init__(self, init, name, daemon_socket):
        super().__init__(init, name)
        self.daemon_socket, self.socket = daemon_socket, None

    def start(self):
        self.set("active", "running")
        self.socket.disarm()
        try:
            self.socket.listener.accept()[0].close()
            background(ready(self.daemon_socket))
        except (AttributeError, BlockingIOError):
            pass  # started manually, so no client is waiting
        return background(settled(True))

    def stop(self):
        self.set("inactive", "dead")
        self.socket.arm()
        return background(settled(True))

    def restart(self):
        self.stop()
        return self.start()


class Activation(Unit):
    """snap.lxd.activate.service: a one-shot client that waits for the daemon. run() returns False if it was stopped."""

    def __init__(self, init, name):
        super().__init__(init, name)
        self.pid, self.stopped = 0, False

    def unit_file_state(self):
        return "enabled" if self.enabled else "disabled"

    async def run(self):
        pipe, theirs = os.pipe()
        self.pid, self.stopped = self.init.processes.start("/snap/bin/lxd", ["lxd", "activateifneeded"], {1: theirs, 2: theirs}), False
        os.close(theirs)
        self.init.journal.follow(pipe, self.name, "lxd.activate", self.pid)
        self.set("activating", "start")
        await self.init.processes.ended(self.pid)
        self.pid = 0
        self.set("inactive", "dead")
        return not self.stopped

    def start(self):
        return background(self.run())

    def stop(self):
        if self.pid:
            self.stopped = True
            os.kill(self.pid, 15)
        return background(settled(True))


class SnapdService(Unit):
    """snapd.service. The member's init answers for snapd, so a restart changes only the PID that is shown."""

    def __init__(self, init, name):
        super().__init__(init, name)
        self.main = 1
        self.set("active", "running")

    def show(self):
        return {**super().show(), "MainPID": self.main}

    def restart(self):
        self.main += 1
        return background(settled(True))


class Socket(Unit):
    """A listening socket that starts its service on the first connection and is handed over to it."""

    def __init__(self, init, name, path, service):
        super().__init__(init, name)
        self.path, self.service, self.listener = path, service, None
        service.socket = self

    def unit_file_state(self):
        return "enabled" if self.enabled else "disabled"

    def start(self):
        """systemd does not start a socket whose service is already running."""
        if self.listener is None and self.service.active == "active":
            return background(settled(False))
        if self.listener is None:
            os.makedirs(os.path.dirname(self.path), exist_ok=True)
            if os.path.exists(self.path):
                os.remove(self.path)
            self.listener = socket.socket(socket.AF_UNIX)
            self.listener.bind(self.path)
            os.chown(self.path, 0, LXD_GROUP)
            os.chmod(self.path, 0o660)
            self.listener.listen(64)
            self.listener.setblocking(False)
            self.set("active", "listening")
            self.arm()
        return background(settled(True))

    def stop(self):
        """The file stays, as with systemd's default RemoveOnStop=no; a service that has the socket keeps it."""
        self.disarm()
        if self.listener is not None:
            self.listener.close()
            self.listener = None
        self.set("inactive", "dead")
        return background(settled(True))

    def restart(self):
        self.stop()
        return self.start()

    def arm(self):
        """A connection also starts a failed service, unless it has hit the start limit (systemd's socket_trigger_notify)."""
        if self.listener is not None and self.service.active in ("inactive", "failed") and self.service.result != "start-limit-hit":
            self.sub = "listening"
            asyncio.get_running_loop().add_reader(self.listener.fileno(), self.activate)

    def disarm(self):
        if self.listener is not None:
            self.sub = "running"
            asyncio.get_running_loop().remove_reader(self.listener.fileno())

    def activate(self):
        self.disarm()
        self.service.start()
