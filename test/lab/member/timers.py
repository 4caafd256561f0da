"""`systemd-run --on-active=…` on a lab member: a command that systemd runs later, whatever has become of who asked for it."""
import asyncio
import re

from answer import Answer, background, fail

SECONDS = {"": 1, "s": 1, "sec": 1, "m": 60, "min": 60, "h": 3600}


class Timers:
    def __init__(self, processes):
        self.processes = processes
        self.running = {}

    async def command(self, argv, root):
        count = next((index for index, word in enumerate(argv) if not word.startswith("-")), len(argv))
        options = dict((word.split("=", 1) + [""])[:2] for word in argv[:count])
        name = re.sub(r"\.(timer|service)$", "", options.get("--unit", ""))
        span = re.fullmatch(r"(\d+) ?([a-z]*)", options.get("--on-active", ""))
        if not name or count == len(argv):
            return fail("systemd-run: the lab plays it with --unit=NAME, --on-active=TIME and a command alone", 64)
        if span is None or span[2] not in SECONDS:
            return fail(f"Failed to parse timer value: {options.get('--on-active', '')}")
        if not root:
            return fail("Failed to start transient timer unit: Interactive authentication required.")
        unit = f"{name}.timer"
        if unit in self.running:
            return fail(f"Failed to start transient timer unit: Unit {unit} was already loaded or has a fragment file.")
        self.running[unit] = background(self.run_later(unit, int(span[1]) * SECONDS[span[2]], argv[count:]))
        return Answer(err="" if "--quiet" in options else f"Running timer as unit: {unit}\nWill run service as unit: {name}.service\n")

    async def run_later(self, unit, seconds, argv):
        await asyncio.sleep(seconds)
        del self.running[unit]
        await self.processes.ended(self.processes.start("/usr/bin/env", ["/usr/bin/env", *argv]))

    def stop(self, unit):
        """Whether there was one."""
        task = self.running.pop(unit, None)
        if task is not None:
            task.cancel()
        return task is not None
