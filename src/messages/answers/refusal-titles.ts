/** What a refusal says in its heading: what is not done, and with what. */
export type RefusedAction =
  | 'abort'
  | 'approve'
  | 'reject'
  | 'resume'
  | 'wait'
  | 'undo'
  | 'recover'
  | 'upgrade'
  | 'plan'
  | 'open-incident'
  | 'change'
  | 'change-watch';

const TITLE_PREFIXES: Readonly<Record<RefusedAction, string>> = {
  abort: 'Not aborting',
  approve: 'Not approving',
  reject: 'Not rejecting',
  resume: 'Not resuming',
  wait: 'Not waiting for',
  undo: 'Not undoing',
  recover: 'Not recovering',
  upgrade: 'Not upgrading',
  plan: 'Not planned for',
  'open-incident': 'Not opening an incident on',
  change: 'Not changing',
  'change-watch': 'Not changing the watch of',
};

export function formatRefusedActionTitle(action: RefusedAction, target: string): string {
  return `${TITLE_PREFIXES[action]} ${target}`;
}

/** Refused before its command began. */
export function formatRefusedCommandTitle(command: string, cluster: string | null): string {
  if (cluster !== null && (command === 'recover' || command === 'upgrade'))
    return formatRefusedActionTitle(command, cluster);
  return cluster === null ? `Not doing ${command}` : `Not doing ${command} on ${cluster}`;
}
