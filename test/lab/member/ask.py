#!/opt/host/usr/bin/python3 -SE
"""snap, systemctl, journalctl, logger and labctl on a lab member: forward the command line to the member's init and print the result.

argv[0] selects the tool. As with the real tools, another process does the work, so the operation continues if the caller
exits (timeout, lost connection).
"""
import json
import os
import socket
import sys


def main():
    request = {"tool": os.path.basename(sys.argv[0]), "argv": sys.argv[1:]}
    with socket.socket(socket.AF_UNIX) as client:
        client.connect("/run/lab-init.sock")
        client.sendall(json.dumps(request).encode() + b"\n")
        answer = json.loads(b"".join(iter(lambda: client.recv(65536), b"")))
    sys.stdout.write(answer["out"])
    sys.stderr.write(answer["err"])
    return answer["code"]


if __name__ == "__main__":
    try:
        sys.exit(main())
    except KeyboardInterrupt:
        sys.exit(130)
