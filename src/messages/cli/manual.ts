/**
 * The manual of the command line. Each entry of `MANUAL` defines a command for `lockstep help`, shell completion and
 * the man page, and the type checker requires a loader for it in `src/cli.ts`.
 */
export interface ManualEntry {
  /** The two words that the help shows for this command. Its key works too, because installed systemd units call it. */
  readonly spelling?: string;
  /**
   * The arguments that follow the command's name. Completion is derived from them: a lowercase word is typed as shown,
   * `a|b` is a choice, and `FILE`, `DIR`, `CLUSTER`, `MEMBER`, `SCENARIO` and `COMMAND` complete to what they
   * name.
   */
  readonly usage: string;
  /** A one-line summary for the command list. `more` is added in the help for the individual command. */
  readonly brief: string;
  readonly more?: string;
  /** Help for the command's options, by name. It takes precedence over `OPTIONS`. */
  readonly options?: Readonly<Record<string, string>>;
}

const QUERY_OPTIONS = '[--json] [--config FILE] [--data DIR]';
const MEMBER_ALONE = 'A member name that is unique needs no cluster.';
const LISTING_HELP = `${MEMBER_ALONE} The exit code is 1 if the list cannot be read.`;

export const MANUAL = {
  init: {
    usage:
      '[USER@MEMBER] [--name NAME] [--channel ID] [--person PERSON] [--allow GROUPS] [--add-groups GROUPS] [--access read-only|restricted] [--user NAME] [--from ADDRESSES] [--login USER] [--jump HOSTS] [--ssh-config FILE] [--yes] [--accept-new-host-keys] [--dry-run] [--config FILE]',
    brief: 'Connect a cluster or change its setup, using your own SSH login.',
    more: 'It finds the other members, and asks for the channel, the people and the access. After showing its plan, it sets up the members, writes clusters.yaml, and runs "doctor" and "status". Run it again to change the setup, or to add a cluster. The member can also be HOST:PORT or an alias from ~/.ssh/config, and a configured cluster needs none. The exit code is 1 if a member is not set up or a check fails.',
    options: {
      '--name': 'The name of the cluster in Lockstep. Default: lxd.',
      '--channel': 'The Slack or Discord channel for alerts. Repeat it to set one on each platform.',
      '--person':
        'Make this person an operator and an approver, as in ada=U01ADA,console:ada. It also takes a name from "people", or a group. Accounts of a known person are added without a role. Repeat it for each person.',
      '--access':
        'The access mode. restricted keeps the groups of the key, and otherwise allows repairs. Default: read-only.',
      '--allow':
        'What Lockstep may do: watch, repair, maintain, all, or step groups separated by commas. maintain and all equal root access.',
      '--add-groups': 'Allow these step groups in addition to those that the key has on each member.',
      '--user': "Lockstep's account on the members. Default: lockstep-member.",
      '--from': 'The addresses or networks from which the key may log in, separated by commas.',
      '--yes': 'Ask no questions. This does not trust unknown host keys.',
      '--dry-run': 'Find the members and show the plan and the configuration, but change nothing.',
    },
  },
  'service-setup': {
    usage: '[--no-start] [--config FILE] [--data DIR]',
    brief: 'Print the script that installs the service on this host.',
    more: 'Run it as yourself, and pipe it into "sudo sh". The script creates the user and the systemd unit, copies your configuration, keys and tokens to /etc/lockstep, moves your history to /var/lib/lockstep, and starts the service. Once that runs, it renames your clusters.yaml, and removes the tokens from .env and the key that init wrote. It contains no secrets, and replaces nothing that the service already has.',
    options: {
      '--no-start': 'Neither enable nor start the service, as a cluster manager requires.',
      '--config': 'The configuration to install. Default: LOCKSTEP_CONFIG, then ./clusters.yaml.',
      '--data': 'The history to move. Default: LOCKSTEP_DATA, then ~/.local/state/lockstep.',
    },
  },
  'update-program': {
    usage: '[CLUSTER] [--login USER] [--jump HOSTS] [--ssh-config FILE] [--accept-new-host-keys] [--config FILE]',
    brief: 'Update the program on all members, using your own SSH login.',
    more: 'Run it after each update of Lockstep, without sudo. It changes neither keys nor step groups. The exit code is 1 if a member could not be updated.',
  },
  status: {
    usage: `[CLUSTER] [MEMBER] [--since DURATION] ${QUERY_OPTIONS}`,
    brief: 'Show the health of one cluster, or of all clusters.',
    more: 'The first line is a summary. The exit code is that of a monitoring plugin: 0 OK, 1 warning, 2 critical, 3 unknown.',
    options: { '--since': 'Also show the recorded history for a duration, such as 7d, or since a given time.' },
  },
  explain: {
    usage: `[CLUSTER] [--save FILE] ${QUERY_OPTIONS}`,
    brief: 'Explain each problem: its cause, evidence and fix.',
    options: { '--save': "Also save the members' answers to a new file, for a report of a wrong diagnosis." },
  },
  members: {
    usage: `[CLUSTER] ${QUERY_OPTIONS}`,
    brief: 'List the members with their role, state and version.',
  },
  logs: {
    usage: `[CLUSTER] MEMBER [--since DURATION] [--lines N] ${QUERY_OPTIONS}`,
    brief: "Print a member's LXD log, even while LXD is down.",
    more: `Debug lines are omitted, secrets are redacted and repetitions are folded. ${MEMBER_ALONE} The exit code is 1 if the log cannot be read.`,
    options: {
      '--since': 'Only the lines of a duration, such as 1h, or since a given time.',
      '--lines': 'The number of lines to print, up to 5000. Default: 200, or all with --since.',
    },
  },
  instances: {
    usage: `[CLUSTER] [MEMBER] [--project NAME] [--name TEXT] [--state running|stopped|unknown] ${QUERY_OPTIONS}`,
    brief: 'List the instances and whether they are running.',
    more: `It also works while LXD is down. ${LISTING_HELP}`,
    options: {
      '--project': 'Only the instances in this project.',
      '--name': 'Only the instances whose name contains this text.',
      '--state': 'Only the instances in this state.',
    },
  },
  warnings: {
    usage: `[CLUSTER] [MEMBER] [--all] ${QUERY_OPTIONS}`,
    brief: "List LXD's own warnings, most serious first.",
    more: LISTING_HELP,
    options: { '--all': 'Include acknowledged warnings.' },
  },
  operations: {
    usage: `[CLUSTER] [MEMBER] ${QUERY_OPTIONS}`,
    brief: 'List the operations that LXD has in progress.',
    more: LISTING_HELP,
  },
  check: {
    usage: `[CLUSTER] --to VERSION ${QUERY_OPTIONS}`,
    brief: 'Check whether a version change would break a cluster.',
    more: 'The first line is a summary. The exit code is 0 if the change is safe, 1 if it is safe but the cluster has a warning or worse, 2 if it would break the cluster, and 3 if that is unknown.',
    options: { '--to': 'The target version, snap revision or channel, such as 5.21.2.' },
  },
  'ok-to-stop': {
    usage: `[CLUSTER] MEMBER [--restart] ${QUERY_OPTIONS}`,
    brief: 'Check whether a member can be stopped.',
    more: 'It checks quorum, running operations, the instances on the member, Ceph and OVN. The first line is a summary. The exit code is 0 if it is safe to evacuate and stop the member, 2 if it is not, and 3 if that is unknown.',
    options: { '--restart': 'Check only a restart of LXD, which keeps instances running.' },
  },
  runs: {
    usage: `[CLUSTER|RUN] [--text] ${QUERY_OPTIONS}`,
    brief: 'List recent runs, or show one run with its steps.',
    options: { '--text': 'Show the exact command of every step of the run.' },
  },
  timeline: {
    usage: `[CLUSTER|RUN|INCIDENT] [--since DURATION] [--format md|json|csv|html|svg|png] ${QUERY_OPTIONS}`,
    brief: 'Show the history of findings, approvals and changes.',
    options: {
      '--since': 'Show only a duration, such as 1h, or since a given time.',
      '--format': 'Export all entries to standard output in this format.',
    },
  },
  console: {
    usage: '[--config FILE] [--data DIR] [--as NAME] [--json] [--scenario SCENARIO] [--fresh]',
    brief: 'Open an interactive console.',
    more: "If a service is using the data directory, the console attaches to it. If this host's service is stopped, the console works on its data. With no service and no --config, it starts a simulated cluster on this machine. The simulator refuses a data directory that contains real clusters.",
    options: {
      '--config': 'Cluster configuration. Without this option and without a service, the console uses the simulator.',
      '--as': 'The user to play on a simulated cluster. On a real one, you are your login.',
      '--json': 'Print replies as JSON lines.',
    },
  },
  demo: {
    usage: '[--data DIR]',
    brief: 'Run a guided demo in under a minute.',
    more: 'It diagnoses and recovers a simulated cluster that is down after a downgrade. In a terminal, it waits for a key between its steps, unless CI is set.',
    options: { '--data': "Directory for the demo's data." },
  },
  start: {
    usage: '[--config FILE] [--data DIR] [--wait]',
    brief: 'Run the service in the foreground.',
    more: 'The service monitors the clusters, serves metrics, accepts consoles and connects to each chat platform that has a token configured. It also runs without a chat platform. On a host that already has a service, it needs --data or LOCKSTEP_DATA.',
    options: {
      '--wait': 'Wait instead of exiting while another process is using the data directory or the disk is full.',
    },
  },
  reload: {
    spelling: 'config reload',
    usage: '[--data DIR]',
    brief: 'Reload the configuration of the running service.',
    more: 'If the new configuration is invalid, all errors are listed and the previous configuration stays in effect.',
  },
  register: {
    usage: '[--clear global|SERVER-ID]',
    brief: 'Register the commands with Discord if they have changed.',
    more: '"start" also does this.',
    options: { '--clear': 'Remove a duplicate registration, if users see each command twice.' },
  },
  config: {
    usage: 'validate [FILE] [--json] [--config FILE]',
    brief: 'Validate the configuration without connecting anywhere.',
    more: 'It checks clusters.yaml, the files that it names, .env and the environment, and lists every error and warning. The exit code is 2 if there is an error.',
  },
  doctor: {
    usage: `[CLUSTER] ${QUERY_OPTIONS}`,
    brief: 'Check the setup and suggest fixes.',
    more: 'The exit code is 1 if a check fails.',
  },
  trust: {
    usage: 'CLUSTER [--config FILE]',
    brief: "Review and trust the members' SSH host keys.",
    more: 'The keys are written to known_hosts after you confirm them.',
  },
  'member-setup': {
    usage:
      '[CLUSTER] [--access read-only|restricted] [--allow GROUPS] [--user NAME] [--from ADDRESSES] [--public-key FILE] [--program-only] [--remove] [--config FILE]',
    brief: 'Print the script that sets up access on a member.',
    more: "Run the script as root on each member. It installs or updates Lockstep's user, key, sudo rule and program.",
    options: {
      '--access': "The access mode. Default: the cluster's ssh.access.",
      '--allow':
        'What Lockstep may do: watch, repair, maintain, all, or step groups separated by commas. A restricted key keeps its groups unless --allow or --access is given.',
      '--user': "Lockstep's account on the member. Default: the cluster's ssh.user.",
      '--from': 'The addresses or networks from which the key may log in, separated by commas, or "any".',
      '--public-key': 'Authorize exactly the keys in this file and revoke all others. Default: add the configured key.',
      '--program-only': 'Print the script that only updates the program. It needs no configuration and changes no key.',
      '--remove': "Print the script that removes Lockstep's access.",
    },
  },
  audit: {
    usage: 'verify [--data DIR] [--expect HASH]',
    brief: 'Verify that the timeline was not modified or truncated.',
    options: { '--expect': 'A hash from an earlier export or log line that the timeline must contain.' },
  },
  archive: {
    usage: 'FILE [NAME] [--format md|json|csv|html|svg]',
    brief: 'Verify and show archived timeline entries.',
    more: 'The "keep" setting moves old entries into archive files. NAME is an incident, a run, a cluster or "everything".',
    options: { '--format': 'Export the entries to standard output in this format.' },
  },
  backup: {
    usage: 'create FILE [--data DIR]',
    brief: "Back up Lockstep's database, even while it is running.",
  },
  'backup restore': {
    usage: 'FILE [--data DIR]',
    brief: 'Restore a backup. Lockstep must be stopped.',
    more: 'The existing data is moved aside. Runs in the backup do not continue without a new approval. To restore an evacuated member, use "restore-member".',
  },
  rehearsal: {
    usage: '--scenario SCENARIO --dir DIR [--series 5.21|5.0] [--fresh]',
    brief: 'Run a standalone simulated cluster until Ctrl-C.',
    more: 'It writes two configurations to its directory: clusters.yaml for "lockstep console", and chat.yaml for "lockstep start", in which you set your Slack or Discord channel. docs/setup.md has a trial that uses it.',
    options: {
      '--dir': 'Directory for the simulated members and their configuration.',
      '--series': 'LXD series of the simulated members. Default: 5.21.',
    },
  },
  completion: {
    usage: 'bash|zsh|fish',
    brief: 'Print the completion script for a shell.',
    more: 'To load it in bash or zsh, run "source <(lockstep completion bash)" with the name of that shell. In fish, run "lockstep completion fish | source".',
  },
} as const satisfies Readonly<Record<string, ManualEntry>>;

export type CliCommandName = keyof typeof MANUAL;

export function isCliCommandName(name: string): name is CliCommandName {
  return Object.hasOwn(MANUAL, name);
}

/** Returns the name of a chat command at the shell, where `restore` alone could be mistaken for `backup restore`. */
export function toShellName(name: string): string {
  return name === 'restore' ? 'restore-member' : name;
}

/** Whether a chat command goes through the service at the shell. `help` and `version` have their own form there. */
export function needsService(name: string): boolean {
  return !isCliCommandName(toShellName(name)) && name !== 'help' && name !== 'version';
}

/** The heading of the commands that exist only at the shell. */
export const SETUP_GROUP = 'Set up and run Lockstep';

/** What the help adds for the chat commands that go through the running service. */
export const SERVICE_COMMAND_HELP = {
  overview: 'Changes, decisions and incidents go through the running service, with its roles and approvals.',
  more: 'It needs a running service.',
  options: {
    '--wait':
      'Follow the run until it ends or pauses. The exit code is 0 if it succeeds or there is nothing to do, 3 if it pauses, and otherwise 1.',
    '--as': 'The user to play on a simulated cluster. On a real one, you are your login.',
    '--config': 'Refuse unless the service uses this configuration.',
  },
} as const;

/** Help for the options that mean the same in every command that accepts them. */
export const OPTIONS: Readonly<Record<string, string>> = {
  '--config':
    "Cluster configuration. Default: LOCKSTEP_CONFIG, then that of this host's service, then ./clusters.yaml.",
  '--data': "Data directory. Default: LOCKSTEP_DATA, then that of this host's service, then ~/.local/state/lockstep.",
  '--json': 'Print the result as one JSON document.',
  '--login': 'Your own user on the members. Default: that of ~/.ssh/config, or else a terminal asks for it.',
  '--jump': 'Jump hosts, as for ssh -J.',
  '--ssh-config': 'Read this file instead of ~/.ssh/config.',
  '--accept-new-host-keys': 'Trust host keys that are not in your known_hosts, without verification.',
  '--scenario': 'State of the simulated cluster.',
  '--fresh': 'Reset the simulated cluster instead of continuing from its saved state.',
};

/** The options that may also be given before the command. */
export const GLOBAL_USAGE = '[--config FILE] [--data DIR] [--json]';

/** `help` and `--version`, which the entry point handles itself. */
export const HELP_ENTRY: ManualEntry = { usage: '[COMMAND]', brief: 'Show the commands, or the help for one command.' };
export const VERSION_BRIEF = 'Print the version.';

/** Returns the usage line of a command, such as `lockstep audit verify [--data DIR] [--expect HASH]`. */
export function formatShellUsage(command: CliCommandName): string {
  const { spelling = command, usage }: ManualEntry = MANUAL[command];
  return `lockstep ${spelling} ${usage}`;
}

/** What a new user should do, in order. It ends the overview, so that it stays on the screen. */
export const GETTING_STARTED = {
  title: 'Where to start',
  steps: [
    'Watch Lockstep repair a simulated cluster: "lockstep demo".',
    'Create a Slack or Discord bot, as docs/setup.md describes.',
    'Connect your cluster, read-only by default: "lockstep init USER@MEMBER".',
    'Install the service: "lockstep service-setup | sudo sh".',
  ],
} as const;

export function formatMoreHelpHint(): string {
  return 'Options: "lockstep help COMMAND".';
}

export function formatOtherCommands(names: readonly string[]): string {
  return `Other commands: ${names.join(', ')}.`;
}

export function formatScenarioList(names: readonly string[]): string {
  return `Simulator scenarios (see "lockstep help rehearsal"): ${names.join(', ')}.`;
}

/** The sections of the man page that are not about a single command. */
export const MAN_PAGE = {
  purpose: 'diagnose, repair and maintain LXD and Incus clusters',
  description: [
    'Lockstep diagnoses an LXD or Incus cluster and names the next step. It plans repairs, upgrades and reboots, runs them after a second person approves, and verifies the result. It reaches the members over SSH, so it works while the LXD API is down.',
    'The commands from status to timeline change nothing and take no lock, so they work with or without a running service. Commands that change something, such as recover and approve, go through the running service. They also work in the console, Slack and Discord.',
  ],
  globalOptions: 'These options can be given before or after a command that accepts them.',
  exitStatus: [
    ['0', 'Success. For status, check and ok-to-stop: OK.'],
    ['1', 'A failure. For status, check and ok-to-stop: warning.'],
    ['2', 'Invalid arguments, configuration or data directory. For status, check and ok-to-stop: critical.'],
    [
      '3',
      'With --wait: the run has paused, or the service has stopped. For status, check and ok-to-stop: unknown, which includes invalid arguments or configuration.',
    ],
    ['130', 'Interrupted.'],
  ],
  environment: [
    ['LOCKSTEP_CONFIG', 'Path of the cluster configuration.'],
    ['LOCKSTEP_DATA', 'Path of the data directory.'],
    ['LOCKSTEP_LOG_LEVEL', 'One of debug, info, warn, error and silent.'],
    ['LOCKSTEP_METRICS_PORT', 'Port on which the service serves metrics and health checks.'],
    ['SUDO_USER', 'Your login for roles and approvals, if the kernel has no login UID for the process.'],
    ['NO_COLOR', 'Disables colors.'],
  ],
  files: [
    ['/etc/lockstep, /var/lib/lockstep', "The service's configuration and data, which are the defaults on its host."],
    ['./clusters.yaml', 'The default cluster configuration on other hosts.'],
    ['./.env', 'Optional environment variables, such as chat tokens.'],
    ['~/.local/state/lockstep', 'The default data directory on other hosts.'],
  ],
  examples: [
    ['lockstep status prod', 'Show the health of the cluster prod.'],
    ['lockstep check prod --to 5.21.2', 'Check whether prod would survive a change to LXD 5.21.2.'],
    ['lockstep timeline prod --format html > prod.html', 'Export the timeline of prod.'],
    ['lockstep reboot prod --needed --wait', 'Request a rolling reboot, and follow it from approval to its end.'],
    ['lockstep console --config clusters.yaml', 'Open the console, where "recover prod" plans a recovery.'],
  ],
  seeAlso:
    'The full manual, with all configuration keys and environment variables, is in the docs directory of the installation: /usr/share/doc/lockstep/docs for the Debian package, and $(npm root -g)/lockstep/docs for npm.',
} as const;
