/**
 * Connects to a control master in proxy mode (PROTOCOL.mux in OpenSSH's sources). In this mode, the master relays
 * packets of the SSH connection protocol between its socket and the member.
 *
 * The alternative, one `ssh -S` process per command, exits with 255 for a lost connection, a refused session, a signal
 * and a remote `exit 255` alike. The packets tell these apart, and no session option of the user's can apply to them.
 */
import { connect } from 'node:net';
import { createFieldReader, createFrameSplitter, encodeFields, type FieldReader } from '../wire.ts';

type PacketListener = (type: number, fields: FieldReader) => void;

export interface ControlSocket {
  send(type: number, fields: Buffer): void;
  /** Sets the receiver of packets. If it throws, as a `FieldReader` does for a malformed packet, the socket is closed. */
  listen(listener: PacketListener | null): void;
  isOpen(): boolean;
  /** Resolves when the socket has closed, with the error that closed it, if any. */
  readonly closed: Promise<unknown>;
}

const MUX_MSG_HELLO = 0x00_00_00_01;
const MUX_C_PROXY = 0x10_00_00_0f;
const MUX_S_PROXY = 0x80_00_00_0f;
const MUX_VERSION = 4;
const REQUEST_ID = 0;

/** Resolves with null if the master does not enter proxy mode. The socket closes when the master ends. */
export function openControlSocket(path: string): Promise<ControlSocket | null> {
  return new Promise((resolve) => {
    const socket = connect(path);
    const split = createFrameSplitter();
    let listener: PacketListener | null = null;
    let isProxy = false;
    let protocolError: unknown;
    const control: ControlSocket = {
      // A packet starts with the length of its padding, which is always zero here.
      send: (type, fields) => void socket.write(encodeFields(Buffer.concat([Buffer.from([0, type]), fields]))),
      listen(next) {
        listener = next;
      },
      isOpen: () => socket.writable,
      closed: new Promise((resolveClosed) => socket.once('close', () => resolveClosed(protocolError))),
    };

    function receive(fields: FieldReader): void {
      if (isProxy) {
        fields.byte();
        listener?.(fields.byte(), fields);
        return;
      }
      const type = fields.uint32();
      isProxy = type === MUX_S_PROXY;
      if (isProxy) resolve(control);
      else if (type !== MUX_MSG_HELLO) socket.destroy();
    }

    socket.on('data', (chunk: Buffer) => {
      try {
        for (const frame of split(chunk)) receive(createFieldReader(frame));
      } catch (error) {
        protocolError = error;
        socket.destroy();
      }
    });
    // An error is followed by `close`, and the master's log has the cause.
    socket.on('error', () => undefined);
    socket.once('close', () => resolve(null));
    socket.write(encodeFields(encodeFields(MUX_MSG_HELLO, MUX_VERSION), encodeFields(MUX_C_PROXY, REQUEST_ID)));
  });
}
