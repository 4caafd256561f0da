/** `snap set`, `get`, `unset` of the system's settings, and `snap switch`: channel and cohort without a new revision. */
import { addEnded, changeInProgress } from '../model/snapd.ts';
import { columns, done, failed, snapFailed } from './answer.ts';
import type { Answer, ToolContext } from './answer.ts';
import type { Words } from './snap-read.ts';

/** A name gives its value, a part of one the table of what is below it. */
export function get({ member }: ToolContext, { names }: Words): Answer {
  const [snap = '', key = ''] = names;
  if (snap !== 'system' && snap !== 'core') return failed(`error: snap "${snap}" has no configuration`);
  const { settings } = member.host;
  if (settings[key] !== undefined) return done(`${settings[key]}\n`);
  const below = Object.entries(settings).filter(([name]) => name.startsWith(`${key}.`));
  if (below.length === 0) return snapFailed(`snap "core" has no "${key}" configuration option`);
  return done(columns([['Key', 'Value'], ...below]));
}

export function set({ member }: ToolContext, { names }: Words): Answer {
  const [snap = '', ...pairs] = names;
  if (snap !== 'system' && snap !== 'core') return failed(`error: snap "${snap}" is not installed`);
  for (const pair of pairs) {
    const [key = '', value] = pair.split(/=(.*)/s);
    if (value === undefined) return failed(`error: invalid configuration: "${pair}" (want key=value)`);
    if (key === 'store.access' && value !== 'offline' && value !== '') {
      return snapFailed(
        `cannot perform the following tasks: - Run configure hook of "core" snap (store access can only be set to 'offline')`,
      );
    }
    if (value === '') delete member.host.settings[key];
    else member.host.settings[key] = value;
  }
  return done();
}

export function unset(context: ToolContext, { names }: Words): Answer {
  for (const key of names.slice(1)) delete context.member.host.settings[key];
  return done();
}

export function switchSnap({ world, member }: ToolContext, words: Words): Answer {
  const channel = words.values.get('--channel');
  const cohort = words.values.get('--cohort');
  const leaves = words.flags.has('--leave-cohort');
  if (cohort !== undefined && leaves) return failed('error: cannot specify both --cohort and --leave-cohort');
  if (channel === undefined && cohort === undefined && !leaves) {
    return snapFailed('nothing to switch; specify --channel (and/or one of --cohort/--leave-cohort)');
  }
  const other = changeInProgress(member);
  if (other !== null) return failed(`error: snap "lxd" has "${other.kind}" change in progress`, 10);
  if (channel !== undefined) member.tracking = channel;
  if (cohort !== undefined || leaves) member.cohort = !leaves;
  const to = [
    channel === undefined ? '' : `the "${channel}" channel`,
    cohort === undefined ? '' : `the "${cohort}" cohort`,
  ].filter((part) => part !== '');
  addEnded(world, member, { kind: 'switch-snap', summary: `Switch "lxd" snap to ${to.join(' and ') || 'no cohort'}` });
  if (leaves) return done(`"lxd" left the cohort${channel === undefined ? '' : `, and switched to ${to[0] ?? ''}`}\n`);
  return done(`"lxd" switched to ${to.join(' and ')}\n\n`);
}
