/** Parses and joins the records that `member/lib/instance-readings.sh` describes. */
import * as z from 'zod';
import { groupBy } from '../../domain/common/group-by.ts';
import { parseJson } from '../../domain/common/json.ts';
import type { InstanceReading, InterfaceAddress } from '../../domain/observation/instance-reading.ts';
import { decodeText, splitLines } from './bytes.ts';

const RECORD = /^(instance|config|state|interface|sockets|peer) ([0-9A-F]+:[0-9A-F]+) ?(.*)$/;
const LABEL = /^[\w./-]{1,127}$/;

const CONFIG = z.object({ status_code: z.number(), type: z.string(), 'volatile.uuid': z.string().default('') });
const STATE = z.object({ pid: z.number(), processes: z.number() });
const INTERFACE = z.object({
  hwaddr: z.string().max(64),
  addresses: z.array(z.object({ family: z.string(), address: z.string(), scope: z.string() })).nullable(),
});

/** The status codes for Running and Ready. */
const RUNNING_CODES: readonly number[] = [103, 113];
/** The agent of a virtual machine can report any text. */
const IP_ADDRESS = /^[0-9a-f.:]{2,45}$/;
const MAX_ADDRESSES = 64;

interface InstanceRecord {
  readonly type: string;
  readonly key: string;
  readonly text: string;
}

export function parseInstanceReadings(stdout: Uint8Array): readonly InstanceReading[] {
  const records = splitLines(decodeText(stdout)).flatMap((line): readonly InstanceRecord[] => {
    const [, type, key, text = ''] = RECORD.exec(line) ?? [];
    return type === undefined || key === undefined ? [] : [{ type, key, text }];
  });
  return groupBy(records, ({ key }) => key).flatMap((own) => joinRecords(own) ?? []);
}

function joinRecords(records: readonly InstanceRecord[]): InstanceReading | null {
  const list = (type: string): readonly string[] =>
    records.filter((record) => record.type === type).map(({ text }) => text);
  const [label = ''] = list('instance');
  if (!LABEL.test(label)) return null;
  const [, checksum, configText] = /^(\d+) (.*)$/.exec(list('config')[0] ?? '') ?? [];
  const config = CONFIG.safeParse(parseJson(configText ?? null)).data;
  if (config !== undefined && !RUNNING_CODES.includes(config.status_code)) return null;
  const state = STATE.safeParse(parseJson(list('state')[0] ?? null)).data;
  if (config === undefined || state === undefined) return { kind: 'unread', label };
  // It has stopped between the two requests.
  if (state.pid <= 0) return null;
  const isVm = config.type !== 'container';
  const [sockets] = list('sockets');
  const [peer] = list('peer');
  return {
    kind: 'running',
    label,
    identity: `${config['volatile.uuid']} ${checksum}`,
    pid: state.pid,
    isVm,
    addresses: isVm && state.processes < 0 ? null : list('interface').flatMap(parseAddresses).slice(0, MAX_ADDRESSES),
    ports: sockets === undefined ? null : parsePorts(sockets),
    reachesPeer: peer === undefined ? null : peer === 'yes',
  };
}

function parseAddresses(text: string): readonly InterfaceAddress[] {
  const nic = INTERFACE.safeParse(parseJson(text)).data;
  if (nic === undefined) return [];
  return (nic.addresses ?? [])
    .filter(({ scope, address }) => scope === 'global' && IP_ADDRESS.test(address))
    .map(({ family, address }) => ({ hwaddr: nic.hwaddr, family: family === 'inet' ? 'IPv4' : 'IPv6', address }));
}

const DHCP_CLIENT_PORTS: readonly number[] = [68, 546];
/** 127.0.0.0/8 and ::1, as a little-endian kernel prints them. */
const LOOPBACK = /^(?:\w{6}7F|0{24}01000000)$/;

/** UDP sockets of DHCP clients come and go, and those on loopback often have a random port. */
function parsePorts(text: string): readonly string[] {
  const sockets = [...text.matchAll(/(tcp|udp)\/(\w+):([0-9A-F]{4})/g)].map(([, protocol, address = '', hex = '']) => ({
    protocol,
    address,
    port: Number.parseInt(hex, 16),
  }));
  const services = sockets.filter(
    ({ protocol, address, port }) =>
      protocol === 'tcp' || !(DHCP_CLIENT_PORTS.includes(port) || LOOPBACK.test(address)),
  );
  return [...new Set(services.toSorted((a, b) => a.port - b.port).map(({ protocol, port }) => `${port}/${protocol}`))];
}
