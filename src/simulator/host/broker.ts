/**
 * Receives the requests of one member's fake tools and sends the responses. This file manages the named pipe and the
 * request files, and `../tools/` computes the responses. A pending response is polled on every simulation tick until it
 * is ready or its caller has exited.
 */
import { closeSync, constants, existsSync, mkdirSync, openSync, rmSync, writeFileSync, writeSync } from 'node:fs';
import { execFileSync } from 'node:child_process';
import { Socket } from 'node:net';
import { join } from 'node:path';
import { shellQuote } from './shell-quote.ts';
import type { ToolResult, ToolCall, ToolReply } from '../tools/tool.ts';
import { readText, requireHostTool } from './files.ts';

export interface Broker {
  /** Polls the requests from fake tools that have no response yet. */
  poll(): void;
  /** Returns the number of callers that are waiting for a response. */
  waiting(): number;
  close(): void;
}

interface PendingRequest {
  readonly id: string;
  readonly reply: ToolReply;
}

export interface BrokerOptions {
  readonly ipcDir: string;
  readonly handle: (call: ToolCall) => ToolReply;
}

export function openBroker(options: BrokerOptions): Broker {
  const { ipcDir } = options;
  const pipe = join(ipcDir, 'ctl');
  rmSync(join(ipcDir, 'q'), { recursive: true, force: true });
  mkdirSync(join(ipcDir, 'q'), { recursive: true, mode: 0o700 });
  rmSync(pipe, { force: true });
  execFileSync(requireHostTool('mkfifo'), ['-m', '600', pipe]);
  const fd = openSync(pipe, constants.O_RDWR | constants.O_NONBLOCK);
  const socket = new Socket({ fd, readable: true, writable: false });
  let waiting: PendingRequest[] = [];
  let rest = '';

  function sendResult(id: string, result: ToolResult): void {
    const base = join(ipcDir, 'q', id);
    const lines = [
      result.out === '' ? '' : `printf %s ${shellQuote(result.out)}\n`,
      result.err === '' ? '' : `printf %s ${shellQuote(result.err)} >&2\n`,
      `exit ${String(result.code)}\n`,
    ];
    writeFileSync(`${base}.o`, lines.join(''));
    try {
      const wake = openSync(`${base}.r`, constants.O_WRONLY | constants.O_NONBLOCK);
      writeSync(wake, '\n');
      closeSync(wake);
    } catch {
      rmSync(`${base}.o`, { force: true });
    }
    for (const suffix of ['a', 'in', 'r']) rmSync(`${base}.${suffix}`, { force: true });
  }

  function trySettle(request: PendingRequest): boolean {
    if (!existsSync(`/proc/${request.id}`)) return true;
    const result = typeof request.reply === 'function' ? request.reply() : request.reply;
    if (result === null) return false;
    sendResult(request.id, result);
    return true;
  }

  function poll(): void {
    waiting = waiting.filter((request) => !trySettle(request));
  }

  function acceptRequest(id: string): void {
    const base = join(ipcDir, 'q', id);
    const fields = (readText(`${base}.a`) ?? '').split('\0');
    const [tool = '', root = '', ...argv] = fields.slice(0, -1);
    rmSync(`${base}.o`, { force: true });
    const reply = options.handle({ tool, argv, stdin: readText(`${base}.in`) ?? '', root: root === '1' });
    waiting.push({ id, reply });
    poll();
  }

  socket.setEncoding('utf8').on('data', (text: string) => {
    const lines = (rest + text).split('\n');
    rest = lines.pop() ?? '';
    for (const id of lines) if (/^\d+$/.test(id)) acceptRequest(id);
  });
  socket.on('error', () => undefined);
  return { poll, waiting: () => waiting.length, close: () => socket.destroy() };
}
