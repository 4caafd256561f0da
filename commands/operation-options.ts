/** The options that every operation has. */
import { option } from '../src/app/parser/command-definition.ts';
import { WINDOW_KEYWORD } from '../src/app/run/start-time.ts';

export const OPERATION_OPTIONS = {
  at: option(
    { kind: 'moment', or: [WINDOW_KEYWORD] },
    'Approve now and start later: a time, or "window" for the next maintenance window.',
  ),
  reason: option(
    { kind: 'text', placeholder: '"text"' },
    'Reason for the request. Shown to approvers and recorded in the timeline.',
  ),
  'dry-run': option({ kind: 'flag' }, 'Show the plan without requesting approval.'),
} as const;

export const EVACUATION_MODE_OPTIONS = {
  'stop-instances': option({ kind: 'flag' }, 'Stop all instances on their member until it is restored.'),
  'stop-local': option({ kind: 'flag' }, 'Stop the instances on local storage, and move those on shared storage.'),
  'move-instances': option({ kind: 'flag' }, 'Also move the instances on local storage, which copies their disks.'),
} as const;
