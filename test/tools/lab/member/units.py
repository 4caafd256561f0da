"""Fake systemd: the units of the LXD snap, and `systemctl` for them.

Formats and exit codes follow systemd 257. Services and sockets are implemented in service.py and sockets.py.

Every call that changes state is logged to /lab/state/calls: time, verb and unit, separated by tabs.
"""
import asyncio
import os
import signal
import time

from answer import Answer, append, background, fail, write
from service import Daemon
from sockets import Activation, SnapdService, Socket, UserDaemon

PREFIX = "snap.lxd."
COMMON = "/var/snap/lxd/common"
NO_WAIT = {"--no-block"}
NOT_FOUND = {"LoadState": "not-found", "ActiveState": "inactive", "SubState": "dead", "Result": "success", "NRestarts": 0}
# systemd ignores the requested order, and prints the properties of the unit's type before those that all units have.
PRINTED_FIRST = ["Type", "Restart", "TimeoutStopUSec", "MainPID", "Result", "NRestarts", "ExecMainStartTimestamp", "ExecMainPID", "ExecMainStatus"]


class Units:
    def __init__(self, init):
        self.init = init
        self.daemon = Daemon(init, f"{PREFIX}daemon.service")
        self.user_daemon = UserDaemon(init, f"{PREFIX}user-daemon.service", f"{COMMON}/lxd/unix.socket")
        self.socket = Socket(init, f"{PREFIX}daemon.unix.socket", f"{COMMON}/lxd/unix.socket", self.daemon)
        self.user_socket = Socket(init, f"{PREFIX}user-daemon.unix.socket", f"{COMMON}/lxd-user/unix.socket", self.user_daemon)
        self.activation = Activation(init, f"{PREFIX}activate.service")
        self.all = {unit.name: unit for unit in (self.daemon, self.socket, self.user_daemon, self.user_socket, self.activation)}
        self.snapd = SnapdService(init, "snapd.service")
        self.sockets = (self.socket, self.user_socket)
        self.services = (self.daemon, self.user_daemon)
        self.is_stopping = False

    def boot(self):
        self.init.fakes.start_lxcfs()
        for unit in self.sockets:
            if unit.enabled:
                unit.start()

    def find(self, name):
        full_name = name if name.endswith((".service", ".socket", ".timer")) else f"{name}.service"
        return self.snapd if full_name == self.snapd.name else self.all.get(full_name)

    async def command(self, argv, root):
        words, options = [], []
        arguments = iter(argv)
        for argument in arguments:
            if argument in ("-p", "-s", "--property", "--signal"):
                options.append(f"{'-p' if 'p' in argument else '-s'}={next(arguments, '')}")
            elif argument.startswith("-p") and not argument.startswith("--"):
                options.append(f"-p={argument[2:].lstrip('=')}")
            else:
                (options if argument.startswith("-") else words).append(argument)
        if options == ["--version"]:
            return Answer(out="systemd 257 (257.8-1~deb13u1)\n")
        verb, names = (words or ["list-units"])[0], words[1:]
        if verb in ("is-active", "is-enabled", "is-failed"):
            return self.is_state(verb, names, options)
        if verb == "show":
            return self.show(names, options)
        if verb == "is-system-running":
            return Answer(1, "stopping\n") if self.is_stopping else Answer(out="running\n")
        if verb == "reboot" and root:
            append("/lab/state/calls", f"{time.time():.6f}\treboot\t-")
            if not self.is_stopping:
                self.is_stopping = True
                background(self.reboot())
            return Answer()
        if verb == "daemon-reload" and root:
            return Answer()
        if verb not in ("start", "stop", "restart", "reload", "reset-failed", "kill", "enable", "disable"):
            return fail(f"Unknown command verb {verb}.")
        if not root:
            return fail(f"Failed to {verb} {' '.join(names)}: Access denied")
        return await self.change(verb, names, options)

    async def reboot(self):
        """Stop LXD and exit, which ends only this member's PID namespace. The reboot system call is never used."""
        await asyncio.sleep(0.2)
        for unit in self.sockets:
            unit.stop()
        await self.daemon.stop()
        if not os.path.exists("/lab/state/fails-to-boot"):
            write("/lab/state/boot-again", "")
        os._exit(0)

    def is_state(self, verb, names, options):
        words, good = [], False
        for name in names:
            unit = self.find(name)
            if verb == "is-enabled" and unit is None:
                return fail(f"Failed to get unit file state for {name}: No such file or directory")
            if name in self.init.timers.running:
                word = "active" if verb == "is-active" else "enabled"
                good, words = good or verb == "is-active", [*words, word]
                continue
            word = "inactive" if unit is None else unit.unit_file_state() if verb == "is-enabled" else unit.active
            good = good or word in {"is-active": ("active",), "is-enabled": ("enabled", "static"), "is-failed": ("failed",)}[verb]
            words.append(word)
        out = "" if "-q" in options or "--quiet" in options else "".join(f"{word}\n" for word in words)
        if good or verb != "is-active":
            return Answer(0 if good else 1, out)
        return Answer(3 if any(self.find(name) or self.init.timers.knows(name) for name in names) else 4, out)

    def show(self, names, options):
        wanted = [name for option in options if option.startswith(("-p=", "--property=")) for name in option.split("=", 1)[1].split(",")]
        blocks = []
        for name in names:
            unit = self.find(name)
            facts = NOT_FOUND | {"Id": name} if unit is None else unit.show()
            order = sorted((key for key in facts if not wanted or key in wanted), key=rank_property)
            values_only = "--value" in options
            blocks.append("".join(f"{facts[key]}\n" if values_only else f"{key}={facts[key]}\n" for key in order))
        return Answer(out="\n".join(blocks))

    async def change(self, verb, names, options):
        if len(names) == 1 and self.init.timers.knows(names[0]):
            return self.init.timers.change(verb, names[0])
        units = [(name, self.find(name)) for name in names]
        for name, unit in units:
            if unit is None:
                return unknown(verb, name)
        notes = ""
        jobs = []
        for _, unit in units:
            refusal = self.refusal(verb, unit)
            if refusal:
                return fail(refusal)
            if verb == "stop" and unit is self.daemon and self.socket.active == "active" and self.socket not in [u for _, u in units]:
                notes += f"Stopping '{unit.name}', but its triggering units are still active:\n{self.socket.name}\n"
            append("/lab/state/calls", f"{time.time():.6f}\t{verb}\t{unit.name}")
            job = self.apply(verb, unit, options)
            if job is not None:
                jobs.append((unit, job))
        if not NO_WAIT & set(options):
            for unit, job in jobs:
                if not await job:
                    return fail(f'{notes}Job failed. See "journalctl -xe" for details.')
        return Answer(err=notes)

    def refusal(self, verb, unit):
        if verb == "reload" and unit.active != "active":
            return f"{unit.name} is not active, cannot reload."
        if verb == "reload" and unit is not self.daemon:
            return f"Failed to reload {unit.name}: Job type reload is not applicable for unit {unit.name}."
        return None

    def apply(self, verb, unit, options):
        """Apply the verb to the unit. May return a job, which the caller awaits unless --no-block was given."""
        if verb == "start":
            return unit.start()
        if verb == "stop":
            return unit.stop()
        if verb == "restart":
            return unit.restart()
        if verb == "reload":
            return unit.reload()
        if verb in ("enable", "disable"):
            unit.enable(verb == "enable")
        elif verb == "reset-failed":
            unit.reset_failed()
        elif verb == "kill":
            named = [option.split("=", 1)[1] for option in options if option.startswith(("-s=", "--signal="))]
            main_only = any(option in ("--kill-whom=main", "--kill-who=main") for option in options)
            unit.kill(parse_signal((named or ["TERM"])[0]), main_only)
        return None


def rank_property(key):
    return PRINTED_FIRST.index(key) if key in PRINTED_FIRST else len(PRINTED_FIRST)


def unknown(verb, name):
    """The error for an unknown unit: "not found" for verbs that load it from disk, "not loaded" for verbs that require it in memory."""
    if verb == "stop":
        return fail(f"Failed to stop {name}: Unit {name} not loaded.", 5)
    if verb in ("reset-failed", "kill"):
        return fail(f"Failed to {'reset failed state of' if verb == 'reset-failed' else verb} unit {name}: Unit {name} not loaded.")
    if verb in ("enable", "disable"):
        return fail(f"Failed to {verb} unit: Unit file {name} does not exist.")
    return fail(f"Failed to {verb} {name}: Unit {name} not found.", 5)


def parse_signal(word):
    return int(word) if word.isdigit() else signal.Signals[word if word.startswith("SIG") else f"SIG{word}"].value


