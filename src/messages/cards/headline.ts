/** Summarizes the state of a cluster's members in a headline that is short enough for a push notification. */
import type { MemberStateEntry } from '../../domain/diagnosis/member-states.ts';
import type { Packaging } from '../../domain/observation/packaging.ts';
import { inflect, listAll } from '../../text/grammar.ts';

/** Maximum number of members named in the headline. Longer lists are shown as a count. */
const MAX_NAMES = 3;

/** Returns a headline such as `LXD is down on all 3 members`, or null if all members are online. */
export function formatOutageHeadline(states: readonly MemberStateEntry[], pkg: Packaging): string | null {
  const down = states.filter(({ isDown }) => isDown === true);
  const slow = states.filter(({ isSlow }) => isSlow === true);
  const unresponsive = states.filter(({ state, isDown, isSlow }) => state === 'unreachable' && !isDown && !isSlow);
  const unknown = states.filter(({ state, isSlow }) => state === 'unknown' && !isSlow);
  const offline = states.filter(isOffline);
  const parts = [
    ...(down.length === 0 ? [] : [`${formatMembers(down, states)} ${inflect(down.length, 'is', 'are')} down`]),
    ...(offline.length === 0 ? [] : [formatOffline(offline, states, pkg)]),
    ...(slow.length === 0 ? [] : [`${formatMembers(slow, states)} ${inflect(slow.length, 'is', 'are')} overloaded`]),
    ...(unknown.length === 0 ? [] : [`${pkg.product}'s state is unknown on ${formatMembers(unknown, states)}`]),
    ...(unresponsive.length === 0 ? [] : [formatUnresponsive(unresponsive, states)]),
  ];
  return parts.length === 0 ? null : parts.join('; ');
}

/** Whether LXD on the member is known not to be online. */
export function isOffline({ state }: MemberStateEntry): boolean {
  return state !== 'serving' && state !== 'unreachable' && state !== 'unknown';
}

function formatOffline(offline: readonly MemberStateEntry[], all: readonly MemberStateEntry[], pkg: Packaging): string {
  if (!offline.every(isWaiting)) return `${pkg.product} is down on ${formatMembers(offline, all)}`;
  const isEveryMember = offline.length === all.length && all.length > 1;
  return `${pkg.product} is not ready on ${isEveryMember ? `any of the ${all.length} members` : formatMembers(offline, all)}`;
}

function isWaiting({ state }: MemberStateEntry): boolean {
  return state === 'waiting';
}

function formatMembers(selected: readonly MemberStateEntry[], all: readonly MemberStateEntry[]): string {
  if (selected.length === all.length) return all.length === 1 ? 'its only member' : `all ${all.length} members`;
  return selected.length <= MAX_NAMES
    ? listAll(selected.map(({ member }) => member))
    : `${selected.length} of ${all.length} members`;
}

function formatUnresponsive(unresponsive: readonly MemberStateEntry[], all: readonly MemberStateEntry[]): string {
  if (unresponsive.length === all.length && all.length > 1) return 'no member is responding';
  return `${formatMembers(unresponsive, all)} ${unresponsive.length === 1 ? 'is' : 'are'} not responding`;
}
