"""Timer units in /etc/systemd/system on a lab member. An enabled timer starts at boot and fires immediately if it is overdue."""
import asyncio
import calendar
import os
import re
import time

from answer import Answer, background, fail, read

UNITS = "/etc/systemd/system"
WANTS = f"{UNITS}/timers.target.wants"


class Timers:
    def __init__(self, processes):
        self.processes = processes
        self.running = {}

    def boot(self):
        for unit in os.listdir(WANTS) if os.path.isdir(WANTS) else ():
            self.start(unit)

    def knows(self, unit):
        return unit.endswith(".timer") and (unit in self.running or os.path.exists(f"{UNITS}/{unit}"))

    def change(self, verb, unit):
        link = f"{WANTS}/{unit}"
        if verb == "start":
            return self.start(unit)
        if verb == "stop" and unit in self.running:
            self.running.pop(unit).cancel()
        if verb == "enable" and not os.path.islink(link):
            os.makedirs(WANTS, exist_ok=True)
            os.symlink(f"{UNITS}/{unit}", link)
        if verb == "disable" and os.path.islink(link):
            os.remove(link)
        return Answer()

    def start(self, unit):
        due = re.search(r"^OnCalendar=(.+) UTC$", read(f"{UNITS}/{unit}"), re.MULTILINE)
        command = re.search(r'^ExecStart=/bin/sh -c "(.*)"$', read(f"{UNITS}/{unit.removesuffix('timer')}service"), re.MULTILINE)
        if due is None or command is None:
            return fail(f"Failed to start {unit}: Unit {unit} has a bad unit file setting.")
        if unit not in self.running:
            at = calendar.timegm(time.strptime(due[1], "%Y-%m-%d %H:%M:%S"))
            self.running[unit] = background(self.run_at(unit, at, command[1]))
        return Answer()

    async def run_at(self, unit, at, command):
        await asyncio.sleep(max(0, at - time.time()))
        del self.running[unit]
        await self.processes.ended(self.processes.start("/bin/sh", ["/bin/sh", "-c", command]))
