/** Text of the short reply cards: help, refusals, version checks, doctor results and disconnected chat platforms. */
import type { CheckData } from '../../json/data.ts';
import type { Platform } from '../../domain/common/person.ts';
import { joinRichText, lxdCommand, type RichText } from '../../domain/common/rich-text.ts';
import { listTruncated, plural } from '../../text/grammar.ts';
import type { Health } from '../../domain/diagnosis/health.ts';

const VERDICT_MESSAGES: Readonly<Record<CheckData['verdict'], string>> = {
  safe: 'is safe',
  unsafe: 'would break the cluster',
  unknown: 'could not be checked',
};

const PLATFORM_NAMES: Readonly<Record<Platform, string>> = {
  slack: 'Slack',
  discord: 'Discord',
  console: 'The console',
};

export function platformName(platform: Platform): string {
  return PLATFORM_NAMES[platform];
}

export const ANSWER_CARD = {
  redacted: () => 'Lockstep removed what looks like a secret from your text, which now reads:',
  noReason: () => 'no reason was recorded.',
  moreReasons: (count: number) => `${plural(count, 'more reason')} not shown.`,
  userElsewhere: (platform: string) => `an authorized user in ${platform}`,
  nextAsk: () => 'Next: Ask ',
  checkTitle: (
    { cluster, to, verdict }: CheckData,
    { health, isInstalled }: { health: Health; isInstalled: boolean },
  ) => {
    const change = isInstalled ? `already on ${to}` : `the version change to ${to} ${VERDICT_MESSAGES[verdict]}`;
    if (health === 'ok' || health === 'unknown') return `${cluster}: ${change}`;
    const state = health === 'critical' ? 'is not healthy' : 'needs attention';
    if (isInstalled) return `${cluster}: ${change}, but the cluster ${state}`;
    return verdict === 'safe'
      ? `${cluster}: the cluster ${state}; fix that before the version change to ${to}`
      : `${cluster}: the cluster ${state}, and ${change}`;
  },
  clusterState: (problems: readonly string[]) => `Current state: ${problems.join('. ')}.`,
  whenHealthy: () => 'When the cluster is healthy: ',
  targetExtensions: () => 'Target API extensions',
  targetSchema: () => 'Target database schema',
  fixedIn: () => 'Oldest release with the downgrade fix',
  disconnected: (platform: string) => `${platform} is disconnected, so it receives no cards or replies.`,
  reason: () => 'Reason: ',
  reconnecting: () => 'Lockstep keeps trying to reconnect. All commands still work here, and no run is blocked.',
} as const;

export const HELP_GROUPS = {
  look: 'Look',
  fix: 'Fix',
  maintain: 'Maintain',
  decide: 'Decide',
  incidents: 'Incidents',
} as const;

export type HelpGroup = keyof typeof HELP_GROUPS;

export const HELP_CARD = {
  clusters: (names: readonly string[]) => `Clusters: ${names.join(', ')}.`,
  title: () => 'Lockstep commands',
  lead: () => 'Start with status, which names the next step. Every change is planned, approved and verified.',
  parameterColumns: () => ['parameter', 'description'],
  usage: () => 'Usage',
  examples: () => 'Examples',
  role: (role: string) => `Required role: ${role.replaceAll('-', ' ')}.`,
} as const;

export const DOCTOR_CARD = {
  ownHost: () => "Lockstep's host",
  checking: (pending: readonly string[]) => `Checking ${listTruncated(pending)}`,
  /** The displayed name of a check. The ID `marker` is kept in JSON output. */
  name: (id: string) => (id === 'marker' ? 'lock' : id),
  title: (total: number, failed: number, warned: number) =>
    failed + warned === 0
      ? `All ${plural(total, 'check')} passed`
      : [
          ...(failed > 0 ? [`${plural(failed, 'check')} failed`] : []),
          ...(warned > 0 ? [plural(warned, 'warning')] : []),
        ].join(', '),
  check: (sign: string, id: string, target: string, next: string | null) =>
    `${sign} ${id} (${target})${next === null ? '' : `: ${next}`}`,
  more: (count: number) => `${count} more listed below.`,
  passedCount: (count: number) => `${count} passed`,
  passed: (count: number) => `${plural(count, 'other check')} passed.`,
  access: (members: readonly string[], access: string) => `Access to ${listTruncated(members)}: ${access}.`,
  moreAccess: (count: number) => `lockstep doctor lists ${plural(count, 'more policy', 'more policies')}.`,
  next: (hasFailed: boolean) => (hasFailed ? 'Next: Fix the failed checks, then run: ' : 'Next: '),
  noDatabase: () => 'not created yet',
  columns: () => ['', 'check', 'target'],
} as const;

export function formatChoices(commands: readonly string[]): RichText {
  return joinRichText(commands.map(lxdCommand), ' or ');
}
