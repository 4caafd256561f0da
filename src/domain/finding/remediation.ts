/**
 * What to do next, as a value: an act in words, and the command that follows it or does it. Owns how the two are put together; where a
 * command can be typed, and how, is known to who shows it.
 */
import type { ClusterName } from '../common/ids.ts';

type CommandName = 'status' | 'explain' | 'recover' | 'check' | 'doctor' | 'upgrade';

export interface WayCommand {
  readonly name: CommandName;
  readonly cluster: ClusterName | null;
  /** `{ strategy: 'sql-live', 'dry-run': true }` */
  readonly options: Readonly<Record<string, string | true>>;
}

export interface Way<Act = string> {
  /** Without a full stop; may name commands for the member's own shell. */
  readonly act: Act;
  readonly command: WayCommand | null;
}

export function commandTo(
  name: CommandName,
  cluster: ClusterName | null = null,
  options: WayCommand['options'] = {},
): WayCommand {
  return { name, cluster, options };
}

/** `recover prod --dry-run`, as it is typed after `/lxd`. */
export function commandWords({ name, cluster, options }: WayCommand): string {
  const words = Object.entries(options).flatMap(([key, value]) =>
    value === true ? [`--${key}`] : [`--${key}`, value],
  );
  return [name, ...(cluster === null ? [] : [cluster]), ...words].join(' ');
}
