/**
 * The English words that the parser recognizes around commands, in lowercase and without apostrophes. Synonyms of
 * commands are in their definitions.
 */

function words(list: string): ReadonlySet<string> {
  return new Set(list.split(/\s+/));
}

/** Words that people put around names, as in `restart lxd on members m1 and m2`. */
export const NAME_FILLERS = words(
  'the lxd daemon service on in of for from at and cluster member members node nodes host hosts server',
);

/** Words that lead into an option's value when the option is omitted, as in `check prod to version 5.21.2`. */
export const VALUE_LEAD_INS = words('to version revision channel lxd since for from in over during of the at on');

/** Other names for options. An alias applies only to a command that has the option and none with the alias's name. */
export const OPTION_ALIASES: Readonly<Record<string, ReadonlySet<string>>> = {
  to: words('channel version revision target'),
  'dry-run': words('dryrun dry preview plan noop'),
  since: words('last from'),
  at: words('when'),
  reason: words('why message comment'),
  format: words('output o'),
  lines: words('n tail'),
  severity: words('sev priority'),
};

/** Options that people put before the free text of a command, as in `reject --reason "too late"`. */
export const TEXT_OPTIONS = words('reason why message comment summary title text');

/** Phrases that can precede a command, as in `can you please show me the logs of m2`. */
export const COMMAND_LEAD_INS: readonly (readonly string[])[] = `please, pls, hi, hello, hey, ok, okay, so, now, just,
  can you, could you, would you, will you, lets, go ahead and, i want to, id like to, i need to, we need to, we should,
  should i, should we, shall i, shall we, how do i, how do we, how can i, how to, show, list, get, display, print, view,
  give, tell, me, us, the, all, a, an, current, recent, sudo, do, run`
  .split(/,\s+/)
  .map((phrase) => phrase.split(' '));

export const COMMAND_TRAILERS = words('please pls thanks thx');

export const QUESTION_WORDS = words(
  'what whats why how hows is are isnt arent was were does do did has have can could should who whos which where when any anything am will would',
);

/** Words that do not affect what a question is about. */
export const STOP_WORDS: ReadonlySet<string> = new Set([
  ...QUESTION_WORDS,
  ...NAME_FILLERS,
  ...COMMAND_TRAILERS,
  ...words(`a an it its this that there we i you me us my our your with to about if whether be been so still again now
    right currently today yet all everything things api database db really just show tell list get give see look
    looks looking many much exactly here hi hello hey need needs missing outstanding open active current recent
    latest last`),
]);

/** Words that turn a decision into a question about it, as in `reject or approve?`. */
export const DOUBT_WORDS = words('or not one yes no ok okay maybe then already later approve wait');

export interface Topic {
  /** The read-only command that answers the question. */
  readonly line: string;
  /** The question must have a word from each set. */
  readonly keywords: readonly ReadonlySet<string>[];
}

function topic(line: string, ...keywords: readonly string[]): Topic {
  return { line, keywords: keywords.map(words) };
}

const IS_SAFE = 'safe safely ok okay can could break breaks';

/** What a question can be about. The first topic that matches, and whose command accepts the names in it, is used. */
export const TOPICS: readonly Topic[] = [
  topic('whoami', 'my am', 'who role roles permissions access allowed approver operator viewer'),
  topic('whoami', 'can', 'i', 'do approve'),
  topic('help', 'can', 'you', 'do'),
  topic('help', 'help commands'),
  topic('ok-to-stop', IS_SAFE, 'stop reboot restart shut shutdown take power lose'),
  topic('ok-to-stop', 'stop shut shutdown poweroff'),
  topic('check', IS_SAFE, 'upgrade upgrading update downgrade downgrading refresh go move to safe'),
  topic('status', 'security os kernel apt package packages', 'upgrade upgrades fix fixes'),
  topic('upgrade --dry-run', 'can could any there available need', 'upgrade upgrades newer'),
  topic('upgrade --dry-run', 'lxd incus', 'update updates'),
  topic('explain', 'why'),
  topic('timeline', 'happened changed history events timeline'),
  topic('timeline', 'who when', 'did approved rejected restarted upgraded rebooted'),
  topic('incident list', 'incident incidents outage outages'),
  topic('incident list', 'who whos', 'leading leads handling working'),
  topic('runs', 'approval approvals approve approved scheduled progress run runs recovery'),
  topic('status', 'update updates updated updating patch patches patched patching unpatched outdated'),
  topic('status', 'up', 'date'),
  topic('status', 'need needs due', 'reboot reboots rebooting'),
  topic('runs', 'pending waiting'),
  topic('watch list', 'muted monitored watched watching monitoring'),
  topic('logs', 'log logs journal'),
  topic('warnings', 'warning warnings'),
  topic('operations', 'operation operations tasks'),
  topic('version', 'version', 'you lockstep bot'),
  topic('members', 'version versions leader revision'),
  topic('instances', 'instance instances container containers vm vms'),
  topic('instances', 'what whats', 'running hosted', 'on'),
  topic('members', 'which many list show', 'member members node nodes hosts'),
  topic('explain', 'wrong broken cause problem problems issue issues matter failing failed error errors explain'),
  topic('explain', 'what whats', 'do next'),
  topic(
    'status',
    `status health state check ok okay fine good well alright healthy unhealthy up down alive dead online offline back
    working running reachable responding slow stuck quorum going doing happening how hows no not`,
  ),
];

/** Programs whose command lines people paste into the chat. */
export const SHELL_PROGRAMS = words('lxc snap systemctl journalctl ssh sudo kill ls cat rm');

export const SELF_WORDS = words('me myself i');
