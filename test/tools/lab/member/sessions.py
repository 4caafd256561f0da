"""Detects running apps of the snap by their scope in /proc/PID/cgroup. snapd refuses to replace a snap while an app is running."""
import glob
import re

SCOPE = re.compile(r"/snap\.lxd\.([a-z-]+)-[^/]*\.scope$", re.MULTILINE)


def running_apps():
    """Return snapd's error message about running apps, or None if there are none."""
    found = {}
    for path in glob.glob("/proc/[0-9]*/cgroup"):
        try:
            with open(path, encoding="utf-8") as file:
                scope = SCOPE.search(file.read())
        except OSError:
            continue
        if scope:
            found[path.split("/")[2]] = scope[1]
    if not found:
        return None
    return f'snap "lxd" has running apps ({", ".join(sorted(set(found.values())))}), pids: {",".join(sorted(found, key=int))}'
