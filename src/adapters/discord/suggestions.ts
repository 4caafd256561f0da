/**
 * Fetches autocomplete choices from `ChatApi.suggest` within Discord's time and size limits. An error or a timeout
 * yields an empty list.
 */
import type { ApplicationCommandOptionChoiceData } from 'discord.js';
import type { Choice, CommandShape, SuggestRequest, ChatApi } from '../../app/inbound/chat-api.ts';
import { toVisibleLine } from '../../chat/visible.ts';
import { withTimeout } from '../../ports/abortable.ts';
import type { Log, Timers } from '../../ports/system.ts';
import { truncate } from '../../domain/common/truncate.ts';
import { COMMAND_LIMITS, COMPONENT_LIMITS, INTERACTION_LIMITS } from './limits.ts';

interface SuggestDeps {
  readonly chatApi: Pick<ChatApi, 'suggest'>;
  readonly timers: Timers;
  readonly log: Log;
}

/** Half of Discord's acknowledgment deadline, which leaves time for the response to reach Discord. */
const TIMEOUT_MS = INTERACTION_LIMITS.ackTimeoutMs / 2;

export async function fetchSuggestions(
  { chatApi, timers, log }: SuggestDeps,
  request: SuggestRequest,
): Promise<readonly Choice[]> {
  try {
    return (await withTimeout(timers, TIMEOUT_MS, chatApi.suggest(request))) ?? [];
  } catch (error) {
    log.warn('suggestions failed', { command: request.command, param: request.param });
    log.debug('suggestion error details', { error: String(error) });
    return [];
  }
}

export function toAutocompleteChoices(choices: readonly Choice[]): ApplicationCommandOptionChoiceData<string>[] {
  return choices
    .filter(({ value }) => value !== '' && value.length <= COMMAND_LIMITS.choiceValue)
    .slice(0, COMMAND_LIMITS.choices)
    .map(({ label, value }) => ({ name: truncate(toVisibleLine(label), COMMAND_LIMITS.choiceName) || value, value }));
}

/** Fetches select menu options for the cluster parameters of a command's form. */
export async function fetchFormChoices(
  deps: SuggestDeps,
  command: CommandShape,
  origin: Pick<SuggestRequest, 'person' | 'address'>,
): Promise<Readonly<Record<string, readonly Choice[]>>> {
  const names = (command.form ?? []).slice(0, COMPONENT_LIMITS.modalParts);
  const clusterParams = names.filter((name) => command.params[name]?.type.kind === 'cluster');
  const lists = await Promise.all(
    clusterParams.map(async (param) => {
      const request = { ...origin, command: command.name, param, typed: '' };
      return [param, await fetchSuggestions(deps, request)] as const;
    }),
  );
  // Skip a list of suggestions that has reached Discord's maximum number of choices, because it may be incomplete.
  return Object.fromEntries(lists.filter(([, choices]) => choices.length < COMMAND_LIMITS.choices));
}
