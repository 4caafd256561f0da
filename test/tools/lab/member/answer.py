"""The result of a fake command (exit code, stdout, stderr), and helpers shared by the fakes."""
import asyncio
from collections import namedtuple

Answer = namedtuple("Answer", "code out err", defaults=(0, "", ""))


_tasks = set()


def background(coroutine):
    """Start a task and keep a reference until it finishes. The event loop alone would let it be garbage collected."""
    task = asyncio.ensure_future(coroutine)
    _tasks.add(task)
    task.add_done_callback(_tasks.discard)
    return task


def fail(text, code=1):
    return Answer(code, err=text + "\n")


def snap_fail(text):
    """Format an error as snap does: wrapped at 80 columns, with continuation lines aligned after "error:"."""
    lines, line = [], "error:"
    for word in text.split(" "):
        if len(line) + 1 + len(word) > 80:
            lines.append(line)
            line = f"       {word}"
        else:
            line += f" {word}"
    return fail("\n".join([*lines, line]))


def read(path, default=""):
    """The stripped text of a small file, or the default if it does not exist."""
    try:
        with open(path, encoding="utf-8", errors="replace") as file:
            return file.read().strip()
    except FileNotFoundError:
        return default


def write(path, text):
    with open(path, "w", encoding="utf-8") as file:
        file.write(f"{text}\n" if text else "")


def append(path, text):
    with open(path, "a", encoding="utf-8") as file:
        file.write(f"{text}\n")


def table(rows):
    """Columns as snap prints them: padded to the widest cell, two spaces apart, nothing after the last."""
    widths = [max(len(row[i]) for row in rows) for i in range(len(rows[0]))]
    lines = ("  ".join(cell.ljust(width) for cell, width in zip(row, widths)).rstrip() for row in rows)
    return "".join(f"{line}\n" for line in lines)
