"""Snap files of a lab member: `snap download`, `ack`, `known` and `install FILE`, and `unsquashfs` for the downloaded files.

A fake snap file names its /lab/store revision in its first line and occupies its full size on disk. Downloads are slow enough
to be interrupted. Messages match snapd 2.68 and squashfs-tools 4.6.
"""
import asyncio
import errno
import os
import re
import shutil

from answer import Answer, fail, read, snap_fail, write

STORE = "/lab/store"
KEPT = "/var/lib/snapd/snaps"
SIZE, PARTS = 32_000_000, 8
KNOWN = "/lab/state/known"
OFFLINE = "store is marked offline, use 'snap unset system store.access' to go online"


def in_store(revision):
    return bool(re.fullmatch(r"\d+", revision or "")) and os.path.isdir(f"{STORE}/{revision}")


def revision_in(path):
    """Return the revision of a complete snap file, or None for a partial or unrelated file."""
    try:
        with open(path, "rb") as file:
            words = file.read(64).split()
    except OSError:
        return None
    if words[:3] != [b"hsqs", b"lab", b"lxd"] or os.path.getsize(path) != SIZE:
        return None
    return words[3].decode()


def build_header(revision):
    return f"hsqs lab lxd {revision}\n".encode()


def write_part(path, revision, size):
    """Write the header of a revision's file and allocate `size` bytes on disk."""
    with open(path, "ab") as file:
        if file.tell() == 0:
            file.write(build_header(revision))
            file.flush()
        os.posix_fallocate(file.fileno(), 0, size)


def keep(revision):
    """Create snapd's copy of the snap file for an installed revision."""
    os.makedirs(KEPT, exist_ok=True)
    path = f"{KEPT}/lxd_{revision}.snap"
    if not os.path.exists(path):
        with open(path, "wb") as file:
            file.write(build_header(revision))
            file.truncate(SIZE)


def forget(revision):
    shutil.rmtree(f"/lab/root/snap/lxd/{revision}", ignore_errors=True)
    if os.path.exists(f"{KEPT}/lxd_{revision}.snap"):
        os.remove(f"{KEPT}/lxd_{revision}.snap")


def assertion(revision):
    return f"type: snap-revision\nauthority-id: canonical\nsnap-revision: {revision}\nsnap-size: {SIZE}\n\nmade-up signature of the lab\n"


def is_known(revision):
    return revision in read(KNOWN).split() or os.path.exists(f"{KEPT}/lxd_{revision}.snap")


async def download(snapd, names, options):
    """`snap download` bypasses snapd, so it works even when snap store access is blocked."""
    output = 'Fetching snap "lxd"\n'
    revision = options.get("revision") or snapd.head()
    if names != ["lxd"] or not in_store(revision):
        return snap_fail(f'cannot download snap "{" ".join(names)}": no snap revision available as specified')._replace(out=output)
    base = f"{options.get('target-directory', '/root')}/lxd_{revision}"
    path, part = f"{base}.snap", f"{base}.snap.partial"
    try:
        if revision_in(path) != revision:
            for number in range(1, PARTS + 1):
                write_part(part, revision, SIZE * number // PARTS)
                await asyncio.sleep(0.1)
            os.replace(part, path)
        write(f"{base}.assert", assertion(revision).rstrip("\n"))
    except OSError as error:
        problem = "no space left on device" if error.errno == errno.ENOSPC else "no such file or directory"
        return snap_fail(f"write {part}: {problem}")._replace(out=output)
    return Answer(out=f'{output}Fetching assertions for "lxd"\nInstall the snap with:\n   snap ack {base}.assert\n   snap install {path}\n')


async def ack(_snapd, names, _options):
    if len(names) != 1:
        return fail("error: too many arguments for command" if names else "error: the required argument `<assertion file>` was not provided")
    if not os.path.exists(names[0]):
        return snap_fail(f"cannot assert: open {names[0]}: no such file or directory")
    text = read(names[0])
    found = re.search(r"^snap-revision: (\d+)$", text, re.MULTILINE)
    if text and (found is None or f"{text}\n" != assertion(found[1])):
        return snap_fail("cannot assert: cannot decode request body into assertions: unexpected EOF")
    if found:
        write(KNOWN, f"{read(KNOWN)} {found[1]}".strip())
    return Answer()


async def known(_snapd, names, _options):
    filters = [name.replace("=", ": ") for name in names[1:]]
    texts = [assertion(one) for one in sorted(os.listdir(STORE)) if names[:1] == ["snap-revision"] and is_known(one)]
    return Answer(out="\n".join(text for text in texts if all(f"\n{word}\n" in text for word in filters)))


async def install(snapd, names, options):
    """Install a file over the installed snap. Behaves like a refresh, except for the change kind, and the snap leaves its cohort."""
    path = names[0] if len(names) == 1 else ""
    if path == "lxd":
        return Answer(err="snap \"lxd\" is already installed, see 'snap help refresh'\n")
    if not path.endswith(".snap"):
        return fail(f'error: snap "{" ".join(names)}" not found')
    if not os.path.exists(path):
        return snap_fail(f'cannot open "{path}": open {path}: no such file or directory')
    disk = os.statvfs(KEPT)
    if disk.f_bavail * disk.f_frsize < os.path.getsize(path):
        return snap_fail(f"cannot read POST form: write {KEPT}/.local-install-1: no space left on device")
    revision = revision_in(path)
    if revision is None or not in_store(revision) or not is_known(revision):
        return snap_fail(f'cannot find signatures with metadata for snap/component "{path}"')
    return await snapd.replace("install-snap", f'Install "lxd" snap from file "{path}"', revision, options, "installed", cohort="")


def build_snap_yaml(revision):
    return f"name: lxd\nversion: {read(f'{STORE}/{revision}/version')}\nbase: core22\nassumes:\n- snapd2.39\nconfinement: strict"


class Unsquashfs:
    """Extracts the requested paths and silently skips those that are not in the file."""

    async def command(self, argv, _root):
        words, target, flags, rest = [], "squashfs-root", set(), iter(argv)
        for word in rest:
            if word in ("-d", "-dest"):
                target = next(rest, "")
            elif word.startswith("-"):
                flags.add(word)
            else:
                words.append(word)
        path, wanted = (words or [""])[0], words[1:]
        revision = revision_in(path)
        if revision is None:
            return fail(f"FATAL ERROR: Can't find a valid SQUASHFS superblock on {path}" if os.path.exists(path) else f"Could not open {path}, because No such file or directory")
        if "-l" in flags:
            return Answer(out="".join(f"{target}/{name}\n" for name in ("bin/lxd", "meta/snap.yaml", "zfs-2.1/bin", "zfs-2.2/bin")))
        os.makedirs(target, exist_ok=True)
        contents = {"bin/lxd": f"{STORE}/{revision}/lxd", "meta/snap.yaml": None}
        names = [name for name in contents if not wanted or name in wanted]
        for name in names:
            destination = f"{target}/{name}"
            if os.path.exists(os.path.dirname(destination)) and not flags & {"-f", "-force"}:
                return fail(f"\nFATAL ERROR: dir_scan: failed to make directory {os.path.dirname(destination)}, because File exists")
            os.makedirs(os.path.dirname(destination), exist_ok=True)
            if contents[name] is not None:
                shutil.copyfile(contents[name], destination)
            else:
                write(destination, build_snap_yaml(revision))
        return Answer(out="" if flags & {"-q", "-quiet"} else f"\ncreated {len(names)} files\n")
