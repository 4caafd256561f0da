/**
 * Builds Discord modals and parses their submissions. There are three kinds: the form for a command that was entered
 * without arguments, and the text prompt or the prefilled form that a button opens.
 */
import {
  LabelBuilder,
  ModalBuilder,
  StringSelectMenuBuilder,
  TextInputBuilder,
  TextInputStyle,
  type APISelectMenuOption,
} from 'discord.js';
import type { Fields as Given } from '../../app/parser/parse-fields.ts';
import type { Param } from '../../app/parser/command-definition.ts';
import type { Choice, CommandShape } from '../../app/inbound/chat-api.ts';
import type { InputPrompt } from '../../chat/message.ts';
import { toVisibleLine } from '../../chat/visible.ts';
import { truncate } from '../../domain/common/truncate.ts';
import { toCommandArgs, hasForm, MAX_TEXT_INPUT_LENGTH, listSelectOptions } from '../chat-common/forms.ts';
import { toCustomId, parseCustomId } from './buttons.ts';
import { COMPONENT_LIMITS } from './limits.ts';
import type { TextForm } from '../../app/inbound/report-form.ts';

const FORM_ID_PREFIX = 'form:';
const TEXT_FORM_ID_PREFIX = 'edit:';
const TEXT_FIELD_ID = 'words';

/** The command or button action that a submitted modal belongs to. */
export type FormSubmission =
  | { readonly kind: 'command'; readonly name: string }
  | { readonly kind: 'press'; readonly token: string }
  | { readonly kind: 'form'; readonly state: string }
  | { readonly kind: 'unknown' };

/** Whether to open the command's form, which happens when the command was entered without arguments. */
export function shouldOpenForm(command: CommandShape, args: Given): boolean {
  return hasForm(command) && Object.keys(args).length === 0;
}

/** Adapts a command's form to a thread, which implies its cluster. */
export function withOptionalCluster(command: CommandShape): CommandShape {
  const { cluster } = command.params;
  if (cluster === undefined) return command;
  const optional = { ...cluster, required: false, help: 'Default: the cluster of this thread.' };
  return { ...command, params: { ...command.params, cluster: optional } };
}

/**
 * Builds the modal for a command. `choices` holds the select menu options by parameter name; a parameter without
 * options gets a text input.
 */
export function buildCommandForm(
  command: CommandShape,
  choices: Readonly<Record<string, readonly Choice[]>>,
): ModalBuilder {
  const fields = (command.form ?? []).slice(0, COMPONENT_LIMITS.modalParts).flatMap((name) => {
    const param = command.params[name];
    return param === undefined ? [] : [buildField(name, param, choices[name] ?? [])];
  });
  return new ModalBuilder()
    .setCustomId(`${FORM_ID_PREFIX}${command.name}`)
    .setTitle(truncate(`/${command.discordCommand} ${command.name}`, COMPONENT_LIMITS.modalTitle))
    .addLabelComponents(...fields);
}

function buildField(name: string, param: Param, choices: readonly Choice[]): LabelBuilder {
  const label = new LabelBuilder()
    .setLabel(truncate(name, COMPONENT_LIMITS.label))
    .setDescription(truncate(param.help, COMPONENT_LIMITS.labelDescription));
  const options = listMenuOptions(param, choices);
  if (options.length === 0) {
    const style = param.type.kind === 'text' ? TextInputStyle.Paragraph : TextInputStyle.Short;
    return label.setTextInputComponent(
      new TextInputBuilder()
        .setCustomId(name)
        .setStyle(style)
        .setRequired(param.required)
        .setMaxLength(MAX_TEXT_INPUT_LENGTH),
    );
  }
  return label.setStringSelectMenuComponent(
    new StringSelectMenuBuilder()
      .setCustomId(name)
      .setRequired(param.required)
      .setMinValues(param.required ? 1 : 0)
      .setMaxValues(1)
      .addOptions(...options),
  );
}

/**
 * Lists the select menu options for a parameter. Returns none if they exceed Discord's limit, so that a text input is
 * shown instead of an incomplete menu.
 */
function listMenuOptions(param: Param, choices: readonly Choice[]): readonly APISelectMenuOption[] {
  const all = listSelectOptions(param, choices, COMPONENT_LIMITS.selectOptionValue);
  if (all.length > COMPONENT_LIMITS.selectOptions) return [];
  return all.map(({ label, value, isDefault }) => ({
    label: truncate(toVisibleLine(label), COMPONENT_LIMITS.selectOptionLabel) || value,
    value,
    ...(isDefault === true && { default: true }),
  }));
}

export function buildPromptForm(
  step: { readonly kind: 'ask'; readonly required: boolean; readonly token: string },
  ask: InputPrompt,
): ModalBuilder {
  const title = truncate(toVisibleLine(ask.title).trim(), COMPONENT_LIMITS.modalTitle);
  const label = truncate(toVisibleLine(ask.label).trim(), COMPONENT_LIMITS.label);
  return new ModalBuilder()
    .setCustomId(toCustomId(step))
    .setTitle(title === '' ? 'Lockstep' : title)
    .addLabelComponents(
      new LabelBuilder()
        .setLabel(label === '' ? 'Comment' : label)
        .setTextInputComponent(
          new TextInputBuilder()
            .setCustomId(TEXT_FIELD_ID)
            .setStyle(TextInputStyle.Paragraph)
            .setRequired(step.required)
            .setMaxLength(MAX_TEXT_INPUT_LENGTH),
        ),
    );
}

/** The inputs take as much as Discord allows, because a client cuts off pasted text at the maximum length. */
export function buildTextForm({ title, state, inputs }: TextForm): ModalBuilder {
  const fields = inputs.map(({ name, label, hint, value, isMultiline, isRequired }) => {
    const input = new TextInputBuilder()
      .setCustomId(name)
      .setStyle(isMultiline ? TextInputStyle.Paragraph : TextInputStyle.Short)
      .setRequired(isRequired)
      .setMaxLength(COMPONENT_LIMITS.textInput);
    return new LabelBuilder()
      .setLabel(truncate(label, COMPONENT_LIMITS.label))
      .setDescription(truncate(hint, COMPONENT_LIMITS.labelDescription))
      .setTextInputComponent(value === '' ? input : input.setValue(value));
  });
  return new ModalBuilder()
    .setCustomId(`${TEXT_FORM_ID_PREFIX}${state}`)
    .setTitle(truncate(title, COMPONENT_LIMITS.modalTitle))
    .addLabelComponents(...fields);
}

export function parseFormSubmission(customId: string): FormSubmission {
  if (customId.startsWith(TEXT_FORM_ID_PREFIX))
    return { kind: 'form', state: customId.slice(TEXT_FORM_ID_PREFIX.length) };
  if (customId.startsWith(FORM_ID_PREFIX)) return { kind: 'command', name: customId.slice(FORM_ID_PREFIX.length) };
  const step = parseCustomId(customId);
  return step.kind === 'ask' ? { kind: 'press', token: step.token } : { kind: 'unknown' };
}

/** Converts submitted modal fields to command arguments. */
export function toFormArgs(command: CommandShape, fields: ReadonlyMap<string, string | readonly string[]>): Given {
  return toCommandArgs(command, Object.entries(toFormValues(fields)));
}

/** A select menu contributes its first selected value. */
export function toFormValues(
  fields: ReadonlyMap<string, string | readonly string[]>,
): Readonly<Record<string, string>> {
  return Object.fromEntries(
    [...fields].map(([name, value]) => [name, typeof value === 'string' ? value : (value[0] ?? '')]),
  );
}

export function readPromptText(fields: ReadonlyMap<string, string | readonly string[]>): string | null {
  const value = fields.get(TEXT_FIELD_ID);
  return typeof value === 'string' && value.trim() !== '' ? value.trim() : null;
}
