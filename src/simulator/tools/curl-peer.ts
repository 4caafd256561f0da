/** The part of the fake `curl` that connects to a cluster address, with the output of `curl -s -v` 7.88. */
import { connect } from '../model/network.ts';
import { toolOutput, type ToolContext, type ToolReply } from './tool.ts';
import type { ToolArgs } from './tool-args.ts';

/** The arguments of one request on curl's command line. */
export interface Transfer extends ToolArgs {
  readonly url: string;
  readonly limitMs: number;
}

/** `--interface` binds the connection to the member's own address. */
export function connectToPeer({ world, member }: ToolContext, { url, values, limitMs }: Transfer): ToolReply {
  const address = url.replace(/^https:\/\/([^/]*).*$/, '$1');
  const peer = world.state.members.find((one) => one.address === address);
  const result = peer === undefined ? 'no-route' : connect(member, peer);
  const hasHandshake = result === 'connected' || result === 'stalled';
  const out = (values.get('-w') ?? '')
    .replace('%{remote_ip}', address.replace(/:\d+$/, ''))
    .replace('%{time_connect}', hasHandshake || result === 'no-handshake' ? '0.000200' : '0.000000')
    .replace('%{time_appconnect}', hasHandshake ? '0.010000' : '0.000000');
  if (values.has('--interface') && member.faults.addressLost === true) {
    return toolOutput(out, '* bind failed with errno 99: Cannot assign requested address\n', 45);
  }
  if (result === 'connected') return toolOutput(out);
  if (result === 'refused' || result === 'no-route') {
    const reason = result === 'refused' ? 'Connection refused' : 'No route to host';
    return toolOutput(out, `* connect to ${address.replace(':', ' port ')} failed: ${reason}\n`, 7);
  }
  const deadline = world.state.now + limitMs;
  return () => (world.state.now < deadline ? null : toolOutput(out, '* Connection timed out\n', 28));
}
