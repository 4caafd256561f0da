/** Why a run stands where it does: as a person reads it, and made of a text. */
import type { Run } from '../../src/domain/run/run.ts';
import type { RunEvent } from '../../src/domain/message-params/run.ts';
import { formatRunExplanation } from '../../src/messages/runs/run.ts';

/** Empty where there is nothing to say. */
export function whyOf(run: Pick<Run, 'explanation'> | null | undefined): string {
  return run == null ? '' : (formatRunExplanation(run) ?? '');
}

export function because(text: string): readonly RunEvent[] {
  return [{ code: 'text', text }];
}
