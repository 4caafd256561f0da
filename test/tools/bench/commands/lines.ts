/** What the `commands` benchmark enters. `lines.test.ts` fails until every registered command has a line here. */
import { COMMANDS } from '../../../../commands/index.ts';
import { tokenize } from '../../../../src/app/parser/tokenize.ts';
import { needsService, toShellName } from '../../../../src/messages/cli/manual.ts';
import { REPORT_FORMATS } from '../../../../src/report/formats.ts';

export const INTERFACES = ['shell', 'shell+service', 'console', 'slack', 'discord', 'job'] as const;
export type Interface = (typeof INTERFACES)[number];

export interface Line {
  readonly text: string;
  /** Default: every interface that has the command. */
  readonly only?: readonly Interface[];
  /** Its time may grow in proportion to the history. */
  readonly readsAll?: true;
  /** It reads no cluster and no history, so it runs only at the usual size. */
  readonly isFixed?: true;
  /** For a command that keeps running: the output at which the time ends. */
  readonly until?: RegExp;
  readonly input?: string;
  /** What happens to a fifth of the instances of `prod` before the line. */
  readonly instances?: 'stop' | 'start';
}

/** The IDs of the newest run and incident of `prod` in the generated history. */
const [RUN, INCIDENT] = ['r000000', 'i000000'];
/** Stands for the ID of the run that the previous line has requested. */
export const NEWEST_RUN = 'rzzzzzz';

/** The commands that cannot run on simulated members, with the reason. */
export const NOT_TIMED = {
  init: 'It sets up real hosts through a root shell.',
  'update-program': 'It updates real hosts through a root shell.',
};

const SHELL = ['shell', 'shell+service'] as const;
const FIXED = { only: ['shell'], isFixed: true } as const;

export const VERSION: Line = { text: '--version', ...FIXED };
export const START_JOB: Line = { text: 'connecting after a start', only: ['job'] };
export const ARCHIVE_JOB: Line = { text: 'archiving', only: ['job'], readsAll: true };
/** It runs after `ARCHIVE_JOB`, which writes its file. */
export const READ_ARCHIVE: Line = { text: 'archive archive.gz everything', only: ['job'], readsAll: true };

/** A list is entered in order, and leaves the cluster as it was. `prod` is healthy, and `down` has an outage. */
const ENTRIES: readonly (string | Line | readonly (string | Line)[])[] = [
  VERSION,
  { text: '--help', ...FIXED },
  { text: '__complete status p', only: ['shell'] },
  { text: 'completion bash', ...FIXED },
  { text: 'member-setup prod --access read-only', ...FIXED },
  { text: 'service-setup', ...FIXED },
  { text: 'register', ...FIXED },
  { text: 'demo --data demo', until: /LXD is down/, ...FIXED },
  { text: 'rehearsal --scenario healthy --dir trial', until: /is running/, ...FIXED },
  { text: 'start', until: /Discord: connected/, only: ['shell'] },
  { text: 'console --config bench.yaml', only: SHELL },
  { text: 'console --json --config bench.yaml', input: 'timeline prod --format md\n', only: ['shell'], readsAll: true },
  { text: 'config validate', only: ['shell'] },
  { text: 'config reload', only: ['shell+service'] },
  { text: 'trust prod', only: ['shell'] },
  { text: 'audit verify', only: ['shell'], readsAll: true },
  [
    { text: 'backup create backup.db', only: ['shell'], readsAll: true },
    { text: 'backup restore backup.db --data restored', only: ['shell'], readsAll: true },
  ],
  { text: 'help', isFixed: true },
  { text: 'version', isFixed: true },
  'whoami',
  'status',
  'status prod',
  'status down',
  'status prod --since 1h',
  'status prod --since 30d',
  'explain down',
  'members prod',
  'logs prod m2',
  'instances',
  'instances prod',
  'warnings prod',
  'operations prod',
  'check prod --to 5.21.2',
  'ok-to-stop prod m2',
  'doctor',
  'doctor prod',
  'runs',
  'runs prod',
  `runs ${RUN} --text`,
  `wait ${RUN}`,
  `resume ${RUN} retry`,
  'timeline',
  'timeline prod',
  'timeline prod --since 7d --format md',
  `timeline ${RUN} --format md`,
  `timeline ${INCIDENT} --format html`,
  ...REPORT_FORMATS.map((format): Line => ({ text: `timeline prod --format ${format}`, readsAll: true })),
  'incident list',
  `incident show ${INCIDENT}`,
  `incident report ${INCIDENT}`,
  ['incident open prod "users report errors"', 'incident note "the rack was moved"', 'incident resolve'],
  'watch list',
  ['watch mute prod 2h', 'watch unmute prod'],
  ['restart prod --at "in 2h"', 'approve prod', 'abort prod'],
  ['restart prod m2', `reject ${NEWEST_RUN}`],
  'recover down --dry-run',
  'recover-quorum down m2 m3 --dry-run',
  'remove down m3 --dry-run',
  'resync down m2 --dry-run',
  'upgrade prod --dry-run',
  'hold prod --dry-run',
  'unhold prod --dry-run',
  'evacuate prod m2 --stop-instances --dry-run',
  'restore prod m2 --dry-run',
  'reboot prod --stop-instances --dry-run',
  'update-hosts prod --stop-instances --dry-run',
  'renew-certificate prod --dry-run',
  [
    { text: 'status prod m1', instances: 'stop' },
    { text: 'status prod m2', instances: 'start' },
  ],
];

export const SCRIPTS: readonly (readonly Line[])[] = ENTRIES.map((entry) =>
  [entry].flat().map((line) => (typeof line === 'string' ? { text: line } : line)),
);

export function getCommandName({ text }: Line): string {
  return text.split(' ')[0];
}

export function listInterfaces(line: Line): readonly Interface[] {
  const impossible = needsService(getCommandName(line)) ? ['job', 'shell'] : ['job'];
  return line.only ?? INTERFACES.filter((via) => !impossible.includes(via));
}

/** Whether the shell does the same work with a service as without one. */
export function ignoresService(line: Line): boolean {
  return listInterfaces(line).includes('shell') && !['status', 'console'].includes(getCommandName(line));
}

export function needsApprover(line: Line): boolean {
  return COMMANDS.some(({ name, role }) => name === getCommandName(line) && role === 'approve');
}

export function toShellArguments(line: Line): readonly string[] {
  const tokens = tokenize(line.text);
  if (!tokens.ok) throw new Error(tokens.error.text);
  const [name, ...args] = tokens.value.map(({ text }) => text);
  return [toShellName(name), ...args];
}
