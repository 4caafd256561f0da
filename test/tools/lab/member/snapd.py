"""Fake snapd: the `snap` subcommands that apply to lxd, with snapd's messages, changes and blocking behavior.

A start or refresh ends with the snap's activation, `lxd activateifneeded`, which requests /1.0 from the daemon. That request, and
therefore the change, blocks while the daemon waits for other members or has no leader. --no-wait returns immediately.
A revision is a directory of /lab/store with a file `version`; installing one links it below /snap/lxd.
"""
import asyncio
import os
import time

import snapfiles
from answer import Answer, background, fail, read, snap_fail, table, write
from changes import Changes
from sessions import running_apps
from settings import Settings

STORE, SNAPS = "/lab/store", "/lab/root/snap/lxd"  # both on one mount, so that installing is a hard link
REFRESH = ['Ensure prerequisites for "lxd" are available', 'Download snap "lxd" ({rev}) from channel "{channel}"', 'Mount snap "lxd" ({rev})',
           'Run pre-refresh hook of "lxd" snap if present', 'Stop snap "lxd" services', 'Make current revision for snap "lxd" unavailable',
           'Make snap "lxd" ({rev}) available to the system', 'Run post-refresh hook of "lxd" snap if present',
           'Start snap "lxd" ({rev}) services', 'Run configure hook of "lxd" snap if present']
STOP, LINK, START = 4, 6, 8


RERUN = 'Prepare snap "/var/lib/snapd/snaps/lxd_{rev}.snap" ({rev})'  # replaces the download task if the revision is still on disk


class Snapd:
    def __init__(self, init):
        self.init = init
        self.changes = Changes()
        self.settings = Settings()

    def boot(self):
        os.makedirs("/snap/core22/current", exist_ok=True)
        for revision in self.installed():
            snapfiles.keep(revision)
        for change in self.changes.all:
            if change["status"] in ("Doing", "Abort") and change["kind"] != "pending":
                self.changes.end(change)
        if self.init.units.socket.enabled and read("/lab/state/stopped") == "":
            background(self.init.units.activation.run())

    @property
    def revision(self):
        return read("/lab/state/revision")

    def version(self, revision):
        return read(f"{STORE}/{revision}/version")

    def installed(self):
        """Every installed revision, the one that is current last."""
        return sorted((r for r in os.listdir(SNAPS) if r.isdigit() and r != self.revision), key=int) + [self.revision]

    async def command(self, argv, root):
        flags = [a for a in argv if a.startswith("-")]
        words = [a for a in argv if not a.startswith("-")]
        verb, names = (words or ["help"])[0], words[1:]
        reading = {"version": self.show_version, "list": self.list, "services": self.services, "changes": self.list_changes,
                   "change": self.show_change, "tasks": self.show_change, "info": self.info}
        if verb == "refresh" and "--list" in flags:
            return self.list_refresh(names)
        if verb in reading:
            return reading[verb](names, flags)
        file_commands = {"download": snapfiles.download, "ack": snapfiles.ack, "known": snapfiles.known, "install": snapfiles.install}
        system_commands = {"get": self.settings.get, "set": self.settings.set, "unset": self.settings.unset, "abort": self.abort}
        if verb in file_commands or verb in system_commands:
            if not root and verb not in ("download", "known"):
                return fail("error: access denied (try with sudo)")
            return system_commands[verb](names) if verb in system_commands else await file_commands[verb](self, names, parse_options(flags))
        changing = {"start": self.start, "stop": self.stop, "restart": self.restart, "refresh": self.refresh, "revert": self.revert,
                    "logs": self.logs, "switch": self.switch}
        if verb not in changing:
            return fail(f'error: unknown command "{verb}", see \'snap help\'.', 64)
        if not root:
            return fail("error: access denied (try with sudo)")
        if [name.split(".")[0] for name in names] != ["lxd"]:
            return fail(f'error: snap "{" ".join(names)}" not found')
        return await changing[verb](names, flags)

    # Read-only commands

    def show_version(self, _names, _flags):
        return Answer(out=table([("snap", "2.63"), ("snapd", "2.63"), ("series", "16"), ("debian", "12"), ("kernel", os.uname().release)]))

    def notes(self, revision):
        words = [word for word, file in (("in-cohort", "cohort"), ("held", "held")) if os.path.exists(f"/lab/state/{file}")]
        if revision != self.revision:
            words = ["disabled", *(word for word in words if word == "held")]
        return ",".join(words) or "-"

    def list(self, names, flags):
        if names and names != ["lxd"]:
            return fail("error: no matching snaps installed")
        rows = [("Name", "Version", "Rev", "Tracking", "Publisher", "Notes")]
        for revision in self.installed() if "--all" in flags else [self.revision]:
            rows.append(("lxd", self.version(revision), revision, shortened(read("/lab/state/tracking")), "canonical✓", self.notes(revision)))
        return Answer(out=table(rows))

    def services(self, _names, _flags):
        rows = [("Service", "Startup", "Current", "Notes"), ("lxd.activate", self.init.units.activation.unit_file_state(), "inactive", "-")]
        for name, unit in (("lxd.daemon", self.init.units.daemon), ("lxd.user-daemon", self.init.units.user_daemon)):
            running = "active" if unit.active in ("active", "activating") else "inactive"
            rows.append((name, unit.socket.unit_file_state(), running, "socket-activated"))
        return Answer(out=table(rows))

    def list_changes(self, _names, flags):
        return self.changes.list("--abs-time" in flags)

    def show_change(self, names, flags):
        return self.changes.show(names[0] if names else "", "--abs-time" in flags)

    def info(self, _names, _flags):
        head = self.head()
        lines = ["name:      lxd", "summary:   LXD - container and VM manager", "publisher: Canonical✓", "license:   AGPL-3.0", "snap-id:   J60k4JY0HppjwOjW8dZdYc8obXKxujRu",
                 f"tracking:  {read('/lab/state/tracking')}", "channels:", f"  5.0/stable: {self.version(head)} 2026-11-20 ({head}) 116MB -",
                 f"installed:   {self.version(self.revision)}            ({self.revision}) 116MB {self.notes(self.revision)}"]
        cohort = [f"cohort:    {read('/lab/state/cohort')}"] if read("/lab/state/cohort") else []
        if self.settings.store_is_blocked():
            lines = [line for line in lines if not line.startswith(("channels:", "  "))]
        return Answer(out="\n".join(lines + cohort) + "\n")

    def list_refresh(self, names):
        """List the updates available in the snap store. A refresh hold does not hide them."""
        if names:
            return fail("error: --list does not accept additional arguments")
        if self.settings.store_is_blocked():
            return snap_fail(f"cannot list updates: {snapfiles.OFFLINE}")
        head = self.head()
        if head == self.revision:
            return Answer(err="All snaps up to date.\n")
        rows = [("Name", "Version", "Rev", "Size", "Publisher", "Notes"), ("lxd", self.version(head), head, "116MB", "canonical✓", "-")]
        return Answer(out=table(rows))

    def head(self):
        """The latest revision in the tracked channel. Defaults to the installed revision unless a test overrides it."""
        return read("/lab/state/channel-head") or self.revision

    async def logs(self, _names, flags):
        wanted = next((flag.split("=", 1)[1] for flag in flags if flag.startswith("-n=")), "10")
        return Answer(out=self.init.journal.snap_logs(None if wanted == "all" else int(wanted)))

    # Commands that change state

    async def changing(self, kind, summary, tasks, flags, work, message):
        """Run work(change) as a snapd change. Fails if another change is in progress. Waits for the result unless --no-wait is given."""
        other = self.changes.in_progress()
        if other is not None:
            return fail(f'error: snap "lxd" has "{other["kind"]}" change in progress', 10)
        change = self.changes.add(kind, summary, tasks)
        write("/lab/state/change-kind", kind)
        task = background(self.run_change(change, work))
        if "--no-wait" in flags:
            return Answer(out=f"{change['id']}\n")
        problem = await task
        return Answer(out=f"{message}\n") if problem is None else fail(f"error: {problem}")

    async def run_change(self, change, work):
        try:
            problem = await work(change)
        except Exception as error:
            problem = f"lab: {type(error).__name__}: {error}"
        write("/lab/state/change-kind", "")
        self.changes.end(change, "Done" if problem is None else "Error")
        return problem

    def control(self, word, flags, work, message):
        task = f'Run service command "{word}" for services ["activate" "daemon" "user-daemon"] of snap "lxd"'
        return self.changing("service-control", "Running service command", [task], flags, work, message)

    async def start(self, names, flags):
        """A disabled service also starts, and stays disabled. For a socket-activated service, only the sockets are started."""
        for unit in self.init.units.all.values() if "--enable" in flags else ():
            unit.enable(True)
        work = self.open_sockets if names == ["lxd.daemon"] else self.start_services
        return await self.control("start", flags, work, "Started.")

    async def stop(self, _names, flags):
        for unit in self.init.units.all.values() if "--disable" in flags else ():
            unit.enable(False)
        waiting = "" if self.init.units.daemon.main == 0 else f'{now()} INFO Waiting for "{self.init.units.daemon.name}" to stop.\n'
        return await self.control("stop", flags, self.stop_services, f"{waiting}Stopped.")

    async def restart(self, _names, flags):
        if "--reload" in flags:
            return await self.control("reload", flags, self.reload_services, "Restarted.")

        async def work(change):
            await self.stop_services(change)
            return await self.start_services(change)
        return await self.control("restart", flags, work, "Restarted.")

    async def stop_services(self, _change):
        write("/lab/state/stopped", "yes")
        units = self.init.units
        for unit in (*units.sockets, units.user_daemon, units.daemon):
            await unit.stop()

    async def open_sockets(self, _change):
        write("/lab/state/stopped", "")
        for unit in self.init.units.sockets:
            unit.start()

    async def start_services(self, change):
        """The change fails if the activation is stopped, but not if the activation itself fails."""
        await self.open_sockets(change)
        return None if await self.init.units.activation.run() else "cannot perform the following tasks:\n- start snap services (canceled)"

    async def reload_services(self, _change):
        await self.init.units.daemon.reload()

    async def refresh(self, _names, flags):
        options = parse_options(flags)
        if "hold" in options or "--hold" in flags:
            write("/lab/state/held", "yes")
            self.changes.end(self.changes.add("hold-snap", 'Hold general refreshes for "lxd"', ['Hold general refreshes for "lxd"']))
            return Answer(out='General refreshes of "lxd" held indefinitely\n')
        if "--unhold" in flags:
            if os.path.exists("/lab/state/held"):
                os.remove("/lab/state/held")
            self.changes.end(self.changes.add("unhold-snap", 'Remove refresh hold on "lxd"', ['Remove refresh hold on "lxd"']))
            return Answer(out='Removed general refresh hold of "lxd"\n')
        if self.settings.store_is_blocked():
            return snap_fail(f'cannot refresh "lxd": {snapfiles.OFFLINE}')
        if options.get("channel"):
            write("/lab/state/tracking", options["channel"])
        revision = options.get("revision") or self.head()
        summary = f'Refresh "lxd" snap from "{options["cohort"]}" cohort' if options.get("cohort") else 'Refresh "lxd" snap'
        if not snapfiles.in_store(revision):
            return fail('error: cannot refresh "lxd": no snap revision available as specified')
        if revision == self.revision and "revision" not in options:
            return Answer(err='snap "lxd" has no updates available\n')
        return await self.replace("refresh-snap", summary, revision, options, "refreshed", cohort=options.get("cohort"))

    async def revert(self, _names, flags):
        options = parse_options(flags)
        others = self.installed()[:-1]
        revision = options.get("revision") or (others[-1] if others else None)
        if revision is None:
            return fail("error: no revision to revert to")
        return await self.replace("revert-snap", 'Revert "lxd" snap', revision, options, "reverted", cohort="")

    async def switch(self, _names, flags):
        options = parse_options(flags)
        parts = [f'the "{options[key]}" {key}' for key in ("channel", "cohort") if options.get(key)]
        if not parts:
            return snap_fail("nothing to switch; specify --channel (and/or one of --cohort/--leave-cohort)")
        other = self.changes.in_progress()
        if other is not None:
            return fail(f'error: snap "lxd" has "{other["kind"]}" change in progress', 10)
        if options.get("channel"):
            write("/lab/state/tracking", options["channel"])
        if options.get("cohort"):
            set_cohort(options["cohort"])
        summary = f'Switch "lxd" snap to {" and ".join(parts)}'
        self.changes.end(self.changes.add("switch-snap", summary, [summary]))
        return Answer(out=f'"lxd" switched to {" and ".join(parts)}\n\n')

    def abort(self, names):
        """The abort takes effect when the current task ends."""
        change = next((one for one in self.changes.all if [one["id"]] == names), None)
        if change is None:
            return fail(f'error: cannot find change with id "{" ".join(names)}"')
        if change["status"] not in ("Doing", "Abort"):
            return fail(f"error: cannot abort change {change['id']} with nothing pending")
        change["status"] = "Abort"
        self.changes.save()
        return Answer()

    async def replace(self, kind, summary, revision, options, verb, cohort=None):
        """Install another revision or reinstall the current one. `cohort` is the snap's new cohort; None leaves it unchanged."""
        kept = os.path.isdir(f"{SNAPS}/{revision}")
        tasks = [(RERUN if kept and task.startswith("Download") else task).format(rev=revision, channel=read("/lab/state/tracking")) for task in REFRESH]
        ignores = "ignore-running" in options
        busy = None if ignores or self.changes.in_progress() else running_apps()
        if busy:
            return snap_fail(f"{'cannot install snap file: ' if kind == 'install-snap' else ''}{busy}")

        async def work(change):
            previous, previous_cohort = self.revision, read("/lab/state/cohort")
            self.changes.begin(change, STOP)
            await self.stop_services(change)
            busy = None if ignores else running_apps()
            if busy:
                await self.start_services(change)
                return f'cannot perform the following tasks:\n- Make current revision for snap "lxd" unavailable ({busy})'
            await asyncio.sleep(float(read("/lab/state/copy-seconds", "0")))
            self.changes.begin(change, LINK)
            install(revision)
            if cohort is not None:
                set_cohort(cohort)
            self.changes.begin(change, START)
            problem = await self.start_services(change)
            if problem is None and change["status"] == "Abort":
                problem = "cannot perform the following tasks:\n- start snap services (aborted)"
            if problem is not None:
                await self.stop_services(change)
                install(previous)
                set_cohort(previous_cohort)
                await self.start_services(change)
            else:
                self.drop_old(previous)
            return problem
        flags = [f"--{name}" for name in options]
        return await self.changing(kind, summary, tasks, flags, work, f"lxd ({read('/lab/state/tracking')}) {self.version(revision)} from Canonical✓ {verb}")

    def drop_old(self, previous):
        """snapd keeps two revisions on Ubuntu."""
        others = [one for one in self.installed()[:-1] if one != previous]
        for revision in others if previous != self.revision else others[:-1]:
            snapfiles.forget(revision)


def shortened(channel):
    """`snap list` does not show a branch."""
    parts = channel.split("/")
    return channel if len(parts) < 3 else f"{parts[0]}/{parts[1]}/…"


def parse_options(flags):
    return dict((flag[2:].split("=", 1) + [""])[:2] for flag in flags if flag.startswith("--"))


def set_cohort(key):
    if key:
        write("/lab/state/cohort", key)
    elif os.path.exists("/lab/state/cohort"):
        os.remove("/lab/state/cohort")


def now():
    return time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())


def install(revision):
    """Make a revision from the snap store current. The previous revision stays installed but disabled."""
    target = f"{SNAPS}/{revision}"
    if not os.path.isdir(target):
        os.makedirs(f"{target}/bin")
        os.link(f"{STORE}/{revision}/lxd", f"{target}/bin/lxd")
        os.symlink("/lab/commands", f"{target}/commands")
        os.makedirs(f"{target}/meta")
        write(f"{target}/meta/snap.yaml", snapfiles.build_snap_yaml(revision))
        if os.path.isdir(f"{STORE}/{revision}/lib"):
            os.symlink(f"{STORE}/{revision}/lib", f"{target}/lib")
    snapfiles.keep(revision)
    os.symlink(revision, f"{SNAPS}/current.new")
    os.replace(f"{SNAPS}/current.new", f"{SNAPS}/current")
    write("/lab/state/revision", revision)
