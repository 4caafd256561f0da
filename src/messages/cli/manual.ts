/** The command line, as `lockstep help` and the manual tell it. */
interface ManualEntry {
  readonly usage: string;
  /** One line; `more` is for whoever asks about this command. */
  readonly brief: string;
  readonly more?: string;
}

export const MANUAL: readonly ManualEntry[] = [
  {
    usage: 'console [--config FILE] [--data DIR] [--as NAME] [--json] [--scenario NAME] [--fresh]',
    brief: 'Type commands here.',
    more:
      'Where a service has the data directory it attaches to it. With neither --config nor a service it opens a ' +
      'rehearsal cluster: simulated members on this machine; --fresh begins it anew. A rehearsal refuses a data directory that holds real clusters.',
  },
  {
    usage: 'demo [--data DIR]',
    brief: 'The guided tour, in under a minute.',
    more: 'Unattended: a cluster that was downgraded is explained and brought back.',
  },
  {
    usage: 'start [--config FILE] [--data DIR] [--wait]',
    brief: 'Connects to the chats whose tokens are configured, and stays.',
    more: 'With --wait it waits while another process has the data directory or the disk is full, instead of ending.',
  },
  {
    usage: 'reload [--data DIR]',
    brief: 'Has the running service take a changed configuration.',
    more: 'A bad one is refused with every problem named, and the one from before goes on.',
  },
  {
    usage: 'register [--clear global|SERVER-ID]',
    brief: 'Puts the commands into Discord, when they changed.',
    more: '("start" does the same.) --clear takes them away where they stand besides, when people see each of them twice.',
  },
  {
    usage: 'doctor [--config FILE] [--data DIR]',
    brief: 'Checks what Lockstep needs, and says what to do.',
  },
  {
    usage: 'trust <cluster> [--config FILE]',
    brief: 'Shows the host keys of the members, and asks to trust them.',
    more: 'After a yes they are written into known_hosts.',
  },
  {
    usage: 'audit verify [--data DIR] [--expect HASH]',
    brief: 'Proves that nothing in the timeline was changed or cut off.',
  },
  {
    usage: 'archive FILE [NAME] [--format FORMAT]',
    brief: 'Proves and shows what "keep" has taken out of the timeline.',
    more: 'NAME is an incident, a run, a cluster or everything; FORMAT is md, json, csv, html or svg.',
  },
  {
    usage: 'backup FILE [--data DIR]',
    brief: "Writes Lockstep's own data into one file, also while it runs.",
  },
  {
    usage: 'restore FILE [--data DIR]',
    brief: 'Puts such a file back while Lockstep is stopped.',
    more: 'The previous data is set aside. No run of the backup continues without a new approval.',
  },
  {
    usage: 'rehearsal --scenario NAME --dir DIR [--fresh]',
    brief: 'Runs a rehearsal cluster by itself, until Ctrl-C.',
  },
];

/** Where they are the same for every command that takes them. */
export const OPTIONS: Readonly<Record<string, string>> = {
  '--config FILE':
    'Your clusters; else LOCKSTEP_CONFIG, else clusters.yaml in this folder. The console rehearses without it.',
  '--data DIR': 'Where Lockstep keeps its data; else LOCKSTEP_DATA, else ~/.local/state/lockstep.',
  '--as NAME': 'Who types; else the user of this machine.',
  '--json': 'Answers as JSON lines, for programs.',
};

/** `lockstep audit verify [--data DIR] [--expect HASH]` */
export function formatShellUsage(command: string): string {
  return `lockstep ${MANUAL.find(({ usage }) => usage.split(' ')[0] === command)?.usage ?? command}`;
}

export function formatMoreHelpHint(): string {
  return 'Options: "lockstep help <command>". Commands of the chat: "help" in the console.';
}

export function formatOtherCommands(names: readonly string[]): string {
  return `Other commands: ${names.join(', ')}.`;
}

export function formatScenarioList(names: readonly string[]): string {
  return `Rehearsal scenarios ("help rehearsal" explains them): ${names.join(', ')}.`;
}
