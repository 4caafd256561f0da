"""Sends one command to QEMU and prints its result. usage: qmp.py SOCKET COMMAND [JSON-ARGUMENTS]"""
import json
import socket
import sys

connection = socket.socket(socket.AF_UNIX)
connection.connect(sys.argv[1])
stream = connection.makefile('rw')


def call(command, arguments):
    print(json.dumps({'execute': command, 'arguments': arguments}), file=stream, flush=True)
    for line in stream:
        message = json.loads(line)
        if 'error' in message:
            sys.exit(message['error']['desc'])
        if 'return' in message:
            return message['return']
    sys.exit('QEMU has closed the connection')


call('qmp_capabilities', {})
print(json.dumps(call(sys.argv[2], json.loads(sys.argv[3]) if len(sys.argv) > 3 else {})))
