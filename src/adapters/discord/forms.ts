/**
 * Modals ⇄ commands: the form of a command typed with nothing behind it, and the words that a button asks for. Owns the ids of
 * forms and their fields. Pure; the choices of a list come in as values.
 */
import { LabelBuilder, ModalBuilder, StringSelectMenuBuilder, TextInputBuilder, TextInputStyle } from 'discord.js';
import type { Fields as Given } from '../../app/parser/parse-fields.ts';
import type { Param } from '../../app/parser/command-definition.ts';
import type { Choice, CommandShape } from '../../app/inbound/chat-api.ts';
import type { Ask } from '../../chat/message.ts';
import { visibleLine } from '../../chat/visible.ts';
import { cut } from '../chat-common/cut.ts';
import { givenIn, hasForm, LONGEST_TEXT, offered } from '../chat-common/forms.ts';
import { stepId, readStep } from './buttons.ts';
import { COMPONENT } from './limits.ts';

const FORM = 'form:';
const WORDS_FIELD = 'words';

/** What a submitted modal stands for. */
export type Submitted =
  | { readonly kind: 'command'; readonly name: string }
  | { readonly kind: 'press'; readonly token: string }
  | { readonly kind: 'unknown' };

/** A command asks by its form when nothing at all was typed behind it. */
export function wantsForm(command: CommandShape, given: Given): boolean {
  return hasForm(command) && Object.keys(given).length === 0;
}

/** `choices` by the parameter's name, for those whose values the app knows; without any a text is typed. */
export function commandForm(command: CommandShape, choices: Readonly<Record<string, readonly Choice[]>>): ModalBuilder {
  const fields = (command.form ?? []).slice(0, COMPONENT.modalParts).flatMap((name) => {
    const param = command.params[name];
    return param === undefined ? [] : [fieldOf(name, param, choices[name] ?? [])];
  });
  return new ModalBuilder()
    .setCustomId(`${FORM}${command.name}`)
    .setTitle(cut(`/lxd ${command.name}`, COMPONENT.modalTitle))
    .addLabelComponents(...fields);
}

function fieldOf(name: string, param: Param, choices: readonly Choice[]): LabelBuilder {
  const label = new LabelBuilder()
    .setLabel(cut(name, COMPONENT.label))
    .setDescription(cut(param.help, COMPONENT.labelDescription));
  const listed = listOf(param, choices);
  if (listed.length === 0) {
    const style = param.type.kind === 'text' ? TextInputStyle.Paragraph : TextInputStyle.Short;
    return label.setTextInputComponent(
      new TextInputBuilder().setCustomId(name).setStyle(style).setRequired(param.required).setMaxLength(LONGEST_TEXT),
    );
  }
  return label.setStringSelectMenuComponent(
    new StringSelectMenuBuilder()
      .setCustomId(name)
      .setRequired(param.required)
      .setMinValues(param.required ? 1 : 0)
      .setMaxValues(1)
      .addOptions(...listed),
  );
}

/** A list that would be cut is typed instead. */
function listOf(param: Param, choices: readonly Choice[]): readonly Choice[] {
  const all = offered(param, choices, COMPONENT.selectOptionValue);
  if (all.length > COMPONENT.selectOptions) return [];
  return all.map(({ label, value }) => ({
    label: cut(visibleLine(label), COMPONENT.selectOptionLabel) || value,
    value,
  }));
}

export function askForm(
  step: { readonly kind: 'ask'; readonly required: boolean; readonly token: string },
  ask: Ask,
): ModalBuilder {
  const title = cut(visibleLine(ask.title).trim(), COMPONENT.modalTitle);
  const label = cut(visibleLine(ask.label).trim(), COMPONENT.label);
  return new ModalBuilder()
    .setCustomId(stepId(step))
    .setTitle(title === '' ? 'Lockstep' : title)
    .addLabelComponents(
      new LabelBuilder()
        .setLabel(label === '' ? 'Words' : label)
        .setTextInputComponent(
          new TextInputBuilder()
            .setCustomId(WORDS_FIELD)
            .setStyle(TextInputStyle.Paragraph)
            .setRequired(step.required)
            .setMaxLength(LONGEST_TEXT),
        ),
    );
}

export function readSubmitted(customId: string): Submitted {
  if (customId.startsWith(FORM)) return { kind: 'command', name: customId.slice(FORM.length) };
  const step = readStep(customId);
  return step.kind === 'ask' ? { kind: 'press', token: step.token } : { kind: 'unknown' };
}

/** Fields as submitted, by their id. A list gives its chosen values. */
export function formFields(command: CommandShape, fields: ReadonlyMap<string, string | readonly string[]>): Given {
  const given = [...fields].map(
    ([name, value]) => [name, typeof value === 'string' ? value : (value[0] ?? '')] as const,
  );
  return givenIn(command, given);
}

export function askedWords(fields: ReadonlyMap<string, string | readonly string[]>): string | null {
  const value = fields.get(WORDS_FIELD);
  return typeof value === 'string' && value.trim() !== '' ? value.trim() : null;
}
