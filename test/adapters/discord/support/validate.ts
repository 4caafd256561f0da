/**
 * Lists the reasons why Discord would reject a payload. The limits are copied from Discord's documentation instead of
 * imported, so that a mistake in the adapter's own table is caught. See
 * https://discord.com/developers/docs/resources/message#embed-object-embed-limits and /components/reference.
 */
import type { DiscordPayload } from '../../../../src/adapters/discord/render.ts';

export function findViolations(payload: DiscordPayload): readonly string[] {
  const violations: string[] = [];
  const checkLength = (field: string, text: string, limit: number): void => {
    if (text.length > limit) violations.push(`${field}: ${text.length} > ${limit}`);
  };
  checkLength('content', payload.content, 2000);
  if (payload.content.trim() === '' && payload.embeds.length === 0) violations.push('an empty message');
  if (payload.embeds.length > 10) violations.push(`${payload.embeds.length} embeds`);
  let totalLength = 0;
  for (const embed of payload.embeds) {
    checkLength('title', embed.title ?? '', 256);
    checkLength('description', embed.description ?? '', 4096);
    totalLength += (embed.title ?? '').length + (embed.description ?? '').length;
    if (
      embed.title === undefined &&
      embed.description === undefined &&
      embed.fields === undefined &&
      embed.image === undefined
    )
      violations.push('an empty embed');
    if (embed.title === '' || embed.description?.trim() === '') violations.push('an empty text');
    const file = embed.image?.url.replace('attachment://', '');
    if (file !== undefined && !payload.files.some(({ name }) => name === file)) violations.push(`no file ${file}`);
    if ((embed.fields ?? []).length > 25) violations.push('more than 25 fields');
    for (const { name, value } of embed.fields ?? []) {
      checkLength('field name', name, 256);
      checkLength('field value', value, 1024);
      if (name.trim() === '' || value.trim() === '') violations.push('an empty field');
      totalLength += name.length + value.length;
    }
    if (embed.footer !== undefined) violations.push('a footer, which this validator does not check');
  }
  if (totalLength > 6000) violations.push(`total embed length: ${totalLength}`);
  if (payload.components.length > 5) violations.push(`${payload.components.length} rows`);
  const ids = new Set<string>();
  for (const row of payload.components) {
    if (row.components.length < 1 || row.components.length > 5)
      violations.push(`${row.components.length} buttons in a row`);
    for (const button of row.components) {
      if (!('custom_id' in button) || !('label' in button)) {
        violations.push('unsupported button type');
        continue;
      }
      if (button.custom_id.length < 1 || button.custom_id.length > 100) violations.push('custom_id');
      if (ids.has(button.custom_id)) violations.push('duplicate custom_id');
      ids.add(button.custom_id);
      if ((button.label ?? '').trim() === '' || (button.label ?? '').length > 80)
        violations.push(`label ${button.label ?? ''}`);
    }
  }
  if (payload.files.length > 10) violations.push('files');
  return violations;
}
