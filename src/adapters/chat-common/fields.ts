const MAX_SHORT_LENGTH = 40;

/** Whether rendered labels and values are all short enough for fields that are shown side by side. */
export function fitSideBySide(texts: readonly string[]): boolean {
  return texts.every((text) => text.trim() !== '' && text.length <= MAX_SHORT_LENGTH);
}
