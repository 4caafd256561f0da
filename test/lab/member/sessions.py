"""Running apps of the snap: what a person has open keeps snapd from replacing it, by the name of its scope in /proc/PID/cgroup."""
import glob
import re

SCOPE = re.compile(r"/snap\.lxd\.([a-z-]+)-[^/]*\.scope$", re.MULTILINE)


def running_apps():
    """snapd's sentence about them; None where nothing is open."""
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
