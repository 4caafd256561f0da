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

export const STOP_INSTANCES_OPTION = option(
  { kind: 'flag' },
  'Stop the instances on their member instead of moving them. They start again when it is restored.',
);
