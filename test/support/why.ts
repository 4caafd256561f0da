/** Why a run stands where it does: as a person reads it, and made of a text. */
import type { Run } from '../../src/domain/run/run.ts';
import type { RunSays } from '../../src/domain/message-params/run.ts';
import { explanationWords } from '../../src/messages/runs/run.ts';

/** Empty where there is nothing to say. */
export function whyOf(run: Pick<Run, 'explanation'> | null | undefined): string {
  return run == null ? '' : (explanationWords(run) ?? '');
}

export function because(text: string): readonly RunSays[] {
  return [{ code: 'text', text }];
}
