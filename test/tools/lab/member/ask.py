#!/opt/host/usr/bin/python3 -SE
"""snap, systemctl, journalctl, logger and labctl on a lab member: forward the command line to the member's init and print the result.

argv[0] selects the tool. As with the real tools, another process does the work, so the operation continues if the caller
exits (timeout, lost connection). Every probe runs this several times, so it imports only modules that are built into Python.
"""
import _socket
import marshal
import sys


def main():
    client = _socket.socket(_socket.AF_UNIX)
    client.connect("/run/lab-init.sock")
    client.sendall(marshal.dumps([sys.argv[0].rpartition("/")[2], *sys.argv[1:]]))
    client.shutdown(_socket.SHUT_WR)
    answer = marshal.loads(b"".join(iter(lambda: client.recv(65536), b"")))
    sys.stdout.write(answer["out"])
    sys.stderr.write(answer["err"])
    return answer["code"]


if __name__ == "__main__":
    try:
        sys.exit(main())
    except KeyboardInterrupt:
        sys.exit(130)
