/** Help cards generated from the command definitions: the command list, and the help for one command. */
import type { HelpData } from '../../json/data.ts';
import { compactFields, strong, verbatim, heading, message, nextCommand, note, table, text } from '../build.ts';
import type { Message } from '../message.ts';
import { HELP_CARD, HELP_GROUPS, type HelpGroup } from '../../messages/cards/answers.ts';

/** The help text of a command, derived from its definition. */
export interface CommandDoc {
  readonly name: string;
  readonly usage: string;
  readonly summary: string;
  readonly group: HelpGroup;
  readonly brief: string;
  /** The required role, such as `operator`, or `anyone`. */
  readonly who: string;
  readonly params: readonly { readonly shown: string; readonly help: string }[];
  readonly examples: readonly string[];
}

export function helpData(docs: readonly CommandDoc[]): HelpData {
  return { kind: 'help', commands: docs.map(({ name, usage, summary }) => ({ name, usage, summary })) };
}

/** Builds the command list. `notes` describe this installation, such as its clusters and simulator scenarios. */
export function helpMessage(docs: readonly CommandDoc[], notes: readonly string[]): Message {
  return message(HELP_CARD.title(), 'neutral', [
    heading(HELP_CARD.title()),
    text(HELP_CARD.lead()),
    ...Object.entries(HELP_GROUPS).flatMap(([group, title]) => [
      text(strong(title.toUpperCase())),
      compactFields(docs.filter((doc) => doc.group === group).map(({ name, brief }) => [name, brief])),
    ]),
    ...notes.map((line) => note(line)),
    nextCommand('status', 'help recover'),
  ]);
}

export function commandHelpMessage(doc: CommandDoc): Message {
  return message(`${doc.name}: ${doc.summary}`, 'neutral', [
    heading(doc.name),
    text(doc.summary),
    verbatim(`/lxd ${doc.usage}`, HELP_CARD.usage()),
    ...(doc.params.length === 0
      ? []
      : [
          table(
            HELP_CARD.parameterColumns(),
            doc.params.map(({ shown, help }) => [shown, help]),
          ),
        ]),
    note(HELP_CARD.role(doc.who)),
    verbatim(doc.examples.map((example) => `/lxd ${example}`).join('\n'), HELP_CARD.examples()),
    nextCommand(doc.examples[0] ?? 'help'),
  ]);
}
