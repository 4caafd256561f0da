/** The short answers: help, a refusal, a check, a platform that is away. */
import type { CheckData } from '../../domain/json-output.ts';
import type { Platform } from '../../domain/common/person.ts';

export const VERDICT_MESSAGES: Readonly<Record<CheckData['verdict'], string>> = {
  safe: 'can be done',
  unsafe: 'would strand the cluster',
  unknown: 'can’t be judged',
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
  noReason: () => 'there is no reason on record.',
  schemaThere: () => 'Database schema there',
  absent: (platform: string) => `${platform} is not connected: cards and answers do not get there now.`,
  meanwhile: () => 'It is tried again until it works. Everything can be done from here meanwhile; no run waits for it.',
} as const;

export const HELP_CARD = {
  title: () => 'What Lockstep can do',
  lead: () =>
    'Members of an LXD cluster must move in lockstep. When they do not, Lockstep says why, and brings them back.',
  does: () => 'what it does',
} as const;
