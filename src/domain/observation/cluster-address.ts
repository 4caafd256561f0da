/** Cluster addresses. The parsers normalize every address in an observation, so other code compares them with `===`. */

/** The address in the nodes table of a server that is not clustered. */
export const STANDALONE_ADDRESS = '0.0.0.0';

export const LXD_API_PORT = 8443;

/**
 * Returns `HOST:PORT`. As in LXD's `CanonicalNetworkAddress`, the port defaults to 8443 and a bare IPv6 address has no
 * port. A host name becomes lowercase, and an IPv6 address gets its shortest spelling.
 */
export function normalizeAddress(address: string): string {
  if (address === '' || address === STANDALONE_ADDRESS) return address;
  const [, host = `[${address}]`, port] = /^(\[.*\]|[^:]*)(?::(\d*))?$/.exec(address) ?? [];
  return `${normalizeHost(host.toLowerCase())}:${port || LXD_API_PORT}`;
}

function normalizeHost(host: string): string {
  if (!/^\[[\da-f:.]+\]$/.test(host) || !URL.canParse(`https://${host}`)) return host;
  const { hostname } = new URL(`https://${host}`);
  // LXD writes an IPv4-mapped address as IPv4.
  const mapped = /^\[::ffff:(\w+):(\w+)\]$/.exec(hostname)?.slice(1);
  const groups = mapped?.map((group) => Number.parseInt(group, 16));
  return groups?.flatMap((group) => [Math.floor(group / 256), group % 256]).join('.') ?? hostname;
}
