/** The network of a simulated instance: one interface with an IPv4 address, a route to the other members, and sshd. */
import type { Instance, InstanceLack, SimulatedMember } from './types.ts';

const BRIDGE_SUBNET = '10.158.0';
const MAX_HOST_NUMBER = 250;

/** An instance without an address reaches nothing. */
export function lacks({ faults, packages }: SimulatedMember, instance: Instance, what: InstanceLack): boolean {
  const lacking = [faults.instancesLack, packages?.harm, instance.lacks];
  return lacking.includes(what) || (what === 'connectivity' && lacking.includes('address'));
}

/** Returns the instance's interface, as `GET /1.0/instances/NAME/state` describes it. */
export function describeInterface(member: SimulatedMember, instance: Instance): Readonly<Record<string, unknown>> {
  const number = 2 + Buffer.from(instance.name).reduce((sum, byte) => (sum * 31 + byte) % MAX_HOST_NUMBER, 0);
  const hex = number.toString(16).padStart(2, '0');
  const global = { family: 'inet', address: `${BRIDGE_SUBNET}.${number}`, netmask: '24', scope: 'global' };
  const link = { family: 'inet6', address: `fe80::216:3eff:fe00:${hex}`, netmask: '64', scope: 'link' };
  return {
    addresses: lacks(member, instance, 'address') ? [link] : [global, link],
    hwaddr: `00:16:3e:00:00:${hex}`,
    host_name: `veth${hex}`,
  };
}
