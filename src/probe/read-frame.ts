/** Runs a read-only command that answers in the probe's output format. */
import { err, type Result } from '../domain/common/result.ts';
import { type ClusterConfig, extendTimeout, type Member } from '../domain/observation/cluster-config.ts';
import type { FailedReach } from '../domain/observation/observation.ts';
import type { MemberCall } from '../domain/plan/member-call.ts';
import { parseFrame, type ProbeFrame } from '../lxd/parse/frame.ts';
import type { Ids } from '../ports/system.ts';
import type { ExecOutcome, ExecRequest, Transport } from '../ports/transport.ts';
import { classifyExecFailure } from './reachability.ts';

export interface ReaderDeps {
  readonly transport: Pick<Transport, 'exec'>;
  readonly ids: Pick<Ids, 'token'>;
}

export async function readFrame(
  { transport, ids }: ReaderDeps,
  { name, ssh }: ClusterConfig,
  member: Member,
  buildCall: (nonce: string) => MemberCall,
  limits: Pick<ExecRequest, 'timeoutMs' | 'maxOutputBytes' | 'yields'>,
  noncePrefix: string = '',
): Promise<{ outcome: ExecOutcome; frame: Result<ProbeFrame, FailedReach> }> {
  const nonce = noncePrefix + ids.token().replace(/[^A-Za-z0-9_-]/g, '');
  const request = { ...limits, call: buildCall(nonce), timeoutMs: extendTimeout(limits.timeoutMs, ssh) };
  const outcome = await transport.exec({ cluster: name, member, ssh }, request);
  const reach = classifyExecFailure(outcome);
  if (reach !== null) return { outcome, frame: err(reach) };
  const frame = parseFrame('stdout' in outcome ? outcome.stdout : new Uint8Array(), nonce);
  return { outcome, frame: frame.ok ? frame : err({ kind: 'garbled', text: frame.error.text }) };
}

/** `connect` creates a new transport on each call. */
export type ConnectingDeps = Pick<ReaderDeps, 'ids'> & { readonly connect: () => Transport };

/** Reads over a new transport, which is closed afterward or when the signal is aborted. */
export async function withNewTransport<T>(
  { connect, ids }: ConnectingDeps,
  signal: AbortSignal,
  read: (deps: ReaderDeps) => Promise<T>,
): Promise<T> {
  const transport = connect();
  const closeTransport = (): void => void transport.close();
  signal.addEventListener('abort', closeTransport, { once: true });
  try {
    return await read({ transport, ids });
  } finally {
    signal.removeEventListener('abort', closeTransport);
    await transport.close();
  }
}
