/** Help text for the command line, used by `lockstep help` and the manual. */
interface ManualEntry {
  readonly usage: string;
  /** A one-line summary for the command list. `more` is added in the help for the individual command. */
  readonly brief: string;
  readonly more?: string;
}

export const MANUAL: readonly ManualEntry[] = [
  {
    usage: 'console [--config FILE] [--data DIR] [--as NAME] [--json] [--scenario NAME] [--fresh]',
    brief: 'Open an interactive console.',
    more:
      'If a service is using the data directory, the console attaches to it. With no service and no --config, it starts a ' +
      'simulated cluster on this machine; --fresh resets that cluster. The simulator refuses a data directory that contains real clusters.',
  },
  {
    usage: 'demo [--data DIR]',
    brief: 'Run a guided demo in under a minute.',
    more: 'The demo needs no input. It diagnoses and recovers a simulated cluster that is down after a downgrade.',
  },
  {
    usage: 'start [--config FILE] [--data DIR] [--wait]',
    brief: 'Run the service in the foreground.',
    more: 'The service connects to each chat platform that has a token configured. With --wait, it waits instead of exiting while another process is using the data directory or the disk is full.',
  },
  {
    usage: 'reload [--data DIR]',
    brief: 'Reload the configuration of the running service.',
    more: 'If the new configuration is invalid, all errors are listed and the previous configuration stays in effect.',
  },
  {
    usage: 'register [--clear global|SERVER-ID]',
    brief: 'Register the commands with Discord if they have changed.',
    more: '"start" also does this. If users see each command twice, use --clear to remove the duplicate registration.',
  },
  {
    usage: 'doctor [--config FILE] [--data DIR]',
    brief: 'Check the setup and suggest fixes.',
  },
  {
    usage: 'trust <cluster> [--config FILE]',
    brief: "Review and trust the members' SSH host keys.",
    more: 'The keys are written to known_hosts after you confirm them.',
  },
  {
    usage: 'audit verify [--data DIR] [--expect HASH]',
    brief: 'Verify that the timeline was not modified or truncated.',
  },
  {
    usage: 'archive FILE [NAME] [--format FORMAT]',
    brief: 'Verify and show archived timeline entries.',
    more: 'The "keep" setting moves old entries into archive files. NAME is an incident, a run, a cluster or "everything". FORMAT is md, json, csv, html or svg.',
  },
  {
    usage: 'backup FILE [--data DIR]',
    brief: "Back up Lockstep's database, even while it is running.",
  },
  {
    usage: 'restore FILE [--data DIR]',
    brief: 'Restore a backup. Lockstep must be stopped.',
    more: 'The existing data is moved aside. Runs in the backup do not continue without a new approval.',
  },
  {
    usage: 'rehearsal --scenario NAME --dir DIR [--fresh]',
    brief: 'Run a standalone simulated cluster until Ctrl-C.',
  },
];

/** Help text for the options that mean the same in every command that accepts them. */
export const OPTIONS: Readonly<Record<string, string>> = {
  '--config FILE':
    'Cluster configuration. Default: LOCKSTEP_CONFIG, then ./clusters.yaml. Without this option, the console uses the simulator.',
  '--data DIR': 'Data directory. Default: LOCKSTEP_DATA, then ~/.local/state/lockstep.',
  '--as NAME': 'User name in the console. Default: your login name.',
  '--json': 'Print replies as JSON lines.',
};

/** Returns the usage line of a command, such as `lockstep audit verify [--data DIR] [--expect HASH]`. */
export function formatShellUsage(command: string): string {
  return `lockstep ${MANUAL.find(({ usage }) => usage.split(' ')[0] === command)?.usage ?? command}`;
}

export function formatMoreHelpHint(): string {
  return 'Options: "lockstep help <command>". Chat commands: "help" in the console.';
}

export function formatOtherCommands(names: readonly string[]): string {
  return `Other commands: ${names.join(', ')}.`;
}

export function formatScenarioList(names: readonly string[]): string {
  return `Simulator scenarios (see "lockstep help rehearsal"): ${names.join(', ')}.`;
}
