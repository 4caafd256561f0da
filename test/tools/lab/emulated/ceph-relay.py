"""Runs Ceph's own client natively for the guests, on which this Python program needs many seconds to start.

usage: ceph-relay.py ADDRESS. A request is a line of shell words. The answer is the exit code, NUL, standard error, NUL, standard output.
"""
import shlex
import socketserver
import subprocess
import sys


class Handler(socketserver.StreamRequestHandler):
    def handle(self):
        words = shlex.split(self.rfile.readline().decode())
        result = subprocess.run(['timeout', '60', 'ceph', *words], stdin=subprocess.DEVNULL, capture_output=True)
        self.wfile.write(b'%d\0%s\0%s' % (result.returncode, result.stderr, result.stdout))


socketserver.ThreadingTCPServer.allow_reuse_address = True
socketserver.ThreadingTCPServer((sys.argv[1], 6700), Handler).serve_forever()
