/**
 * The fake `snap set`, `get` and `unset` for system options, and `snap switch`, which changes the channel or cohort
 * without a refresh.
 */
import { addCompletedChange, findChangeInProgress } from '../model/snapd.ts';
import { formatSnapTable, toolOutput, toolError, snapError } from './tool.ts';
import type { ToolResult, ToolContext } from './tool.ts';
import type { SnapArgs } from './snap-read.ts';

/** Prints the value of an option or, for a key prefix, a table of the options under that prefix. */
export function get({ member }: ToolContext, { names }: SnapArgs): ToolResult {
  const [snap = '', key = ''] = names;
  if (snap !== 'system' && snap !== 'core')
    return snapError(`snap "${snap}" has no "${key.split('.')[0]}" configuration option`);
  const { settings } = member.host;
  if (settings[key] !== undefined) return toolOutput(`${settings[key]}\n`);
  const nested = Object.entries(settings).filter(([name]) => name.startsWith(`${key}.`));
  if (nested.length === 0) return snapError(`snap "core" has no "${key}" configuration option`);
  return toolOutput(formatSnapTable([['Key', 'Value'], ...nested]));
}

export function set({ member }: ToolContext, { names }: SnapArgs): ToolResult {
  const [snap = '', ...pairs] = names;
  if (snap !== 'system' && snap !== 'core') return toolError(`error: snap "${snap}" is not installed`);
  for (const pair of pairs) {
    const [key = '', value] = pair.split(/=(.*)/s);
    if (value === undefined) return toolError(`error: invalid configuration: "${pair}" (want key=value)`);
    if (key === 'store.access' && value !== 'offline' && value !== '') {
      return snapError(
        `cannot perform the following tasks: - Run configure hook of "core" snap (store access can only be set to 'offline')`,
      );
    }
    if (value === '') delete member.host.settings[key];
    else member.host.settings[key] = value;
  }
  return toolOutput();
}

export function unset(context: ToolContext, { names }: SnapArgs): ToolResult {
  for (const key of names.slice(1)) delete context.member.host.settings[key];
  return toolOutput();
}

export function switchSnap({ world, member }: ToolContext, args: SnapArgs): ToolResult {
  const channel = args.values.get('--channel');
  const cohort = args.values.get('--cohort');
  if (channel === undefined && cohort === undefined) {
    return snapError('nothing to switch; specify --channel (and/or one of --cohort/--leave-cohort)');
  }
  const other = findChangeInProgress(member);
  if (other !== null) return toolError(`error: snap "lxd" has "${other.kind}" change in progress`, 10);
  if (channel !== undefined) member.tracking = channel;
  if (cohort !== undefined) member.cohort = true;
  const to = [
    channel === undefined ? '' : `the "${channel}" channel`,
    cohort === undefined ? '' : `the "${cohort}" cohort`,
  ].filter((part) => part !== '');
  addCompletedChange(world, member, { kind: 'switch-snap', summary: `Switch "lxd" snap to ${to.join(' and ')}` });
  return toolOutput(`"lxd" switched to ${to.join(' and ')}\n\n`);
}
