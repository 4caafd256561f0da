/**
 * A fake `curl` with the features that Lockstep uses: sequential transfers over a Unix socket, timeouts, `--fail-early`
 * and curl's exit codes. `curl-peer.ts` handles connections to a cluster address, and all other connections fail.
 */
import { getPaths } from '../model/world.ts';
import { sendApiRequest } from './api.ts';
import type { ApiResult, PendingApiResult } from './api.ts';
import { connectToPeer } from './curl-peer.ts';
import { toolOutput, toolError } from './tool.ts';
import type { ToolResult, ToolCall, ToolReply, ToolContext } from './tool.ts';

interface Transfer {
  socket: string | null;
  url: string | null;
  output: string | null;
  format: string;
  data: string | null;
  method: string | null;
  limitMs: number | null;
  silent: boolean;
  showError: boolean;
  fail: boolean;
  isBound: boolean;
  pinsKey: boolean;
}

const VALUE_OPTIONS: ReadonlySet<string> = new Set([
  '-m',
  '--unix-socket',
  '-o',
  '-w',
  '-d',
  '-X',
  '-H',
  '--noproxy',
  '--interface',
  '--pinnedpubkey',
]);

function emptyTransfer(): Transfer {
  return {
    socket: null,
    url: null,
    output: null,
    format: '',
    data: null,
    method: null,
    limitMs: null,
    silent: false,
    showError: false,
    fail: false,
    isBound: false,
    pinsKey: false,
  };
}

interface CurlArgs {
  readonly transfers: readonly Transfer[];
  readonly failEarly: boolean;
}

function parseCurlArgs(call: ToolCall): CurlArgs | string {
  let current = emptyTransfer();
  const transfers = [current];
  let failEarly = false;
  for (let index = 0; index < call.argv.length; index += 1) {
    const arg = call.argv[index] ?? '';
    if (arg === '--next') {
      current = emptyTransfer();
      transfers.push(current);
    } else if (arg === '--fail-early') failEarly = true;
    else if (arg === '--no-alpn' || (index === 0 && arg === '-q')) continue;
    else if (VALUE_OPTIONS.has(arg)) {
      index += 1;
      setValue(current, arg, call.argv[index] ?? '', call.stdin);
    } else if (/^-[sSfgvk]+$/.test(arg)) {
      current.silent ||= arg.includes('s');
      current.showError ||= arg.includes('S');
      current.fail ||= arg.includes('f');
    } else if (arg.startsWith('-')) return `curl: option ${arg}: is unknown`;
    else current.url = arg;
  }
  return { transfers, failEarly };
}

function setValue(transfer: Transfer, option: string, value: string, stdin: string): void {
  if (option === '-m') transfer.limitMs = Number(value) * 1000;
  else if (option === '--unix-socket') transfer.socket = value;
  else if (option === '--interface') transfer.isBound = true;
  else if (option === '--pinnedpubkey') transfer.pinsKey = true;
  else if (option === '-o') transfer.output = value;
  else if (option === '-w') transfer.format = value;
  else if (option === '-X') transfer.method = value;
  else if (option === '-d') transfer.data = value === '@-' ? stdin : value;
}

export function curl(context: ToolContext, call: ToolCall): ToolReply {
  const parsed = parseCurlArgs(call);
  if (typeof parsed === 'string') return toolError(parsed, 2);
  const [first] = parsed.transfers;
  if (first?.socket === null && first.url?.startsWith('https://') === true) {
    return connectToPeer(context, { ...first, url: first.url });
  }
  const queue = [...parsed.transfers];
  let total: ToolResult = toolOutput();
  let running: { transfer: Transfer; pending: PendingApiResult; since: number } | null = null;
  return () => {
    for (;;) {
      if (running === null) {
        const transfer = queue.shift();
        if (transfer === undefined) return total;
        running = { transfer, pending: startTransfer(context, call, transfer), since: context.world.state.now };
      }
      const { transfer, pending, since } = running;
      const elapsed = context.world.state.now - since;
      const result = pending();
      if (result === null && (transfer.limitMs === null || elapsed < transfer.limitMs)) return null;
      const transferResult = finishTransfer(context, transfer, result, elapsed);
      running = null;
      total = {
        code: transferResult.code === 0 ? total.code : transferResult.code,
        out: total.out + transferResult.out,
        err: total.err + transferResult.err,
      };
      if (transferResult.code !== 0 && parsed.failEarly) return total;
    }
  };
}

function startTransfer(context: ToolContext, call: ToolCall, transfer: Transfer): PendingApiResult {
  if (transfer.socket !== `${context.root}/${getPaths(context.member).data}/unix.socket`)
    return () => ({ kind: 'no-socket' });
  const path = (transfer.url ?? '').replace(/^https?:\/\/[^/]*/, '');
  const method = transfer.method ?? (transfer.data === null ? 'GET' : 'POST');
  const { data } = transfer;
  const body = data?.startsWith('@') === true ? context.readFile(data.slice(1)) : data;
  return sendApiRequest(context, { method, path, body: body ?? '', root: call.root });
}

/** Completes a transfer with the exit codes and messages of curl 7.88. */
function finishTransfer(
  context: ToolContext,
  transfer: Transfer,
  result: ApiResult | null,
  elapsed: number,
): ToolResult {
  const code = result?.kind === 'response' ? result.status : 0;
  const written = transfer.format.replaceAll('%{http_code}', String(code).padStart(3, '0')).replaceAll('\\n', '\n');
  const curlError = (exit: number, text: string): ToolResult => {
    const quiet = transfer.silent && !transfer.showError;
    return { code: exit, out: written, err: quiet ? '' : `curl: (${String(exit)}) ${text}\n` };
  };
  if (result === null)
    return curlError(28, `Operation timed out after ${String(elapsed)} milliseconds with 0 bytes received`);
  if (result.kind === 'eof') return curlError(52, 'Empty reply from server');
  if (result.kind !== 'response') return curlError(7, `Couldn't connect to server`);
  if (transfer.fail && result.status >= 400) {
    return curlError(22, `The requested URL returned error: ${String(result.status)}`);
  }
  if (transfer.output === null) return toolOutput(result.body + written);
  if (!context.writeFile(transfer.output, result.body)) return curlError(23, 'Failure writing output to destination');
  return toolOutput(written);
}
