/**
 * Button tokens. A token is derived from the installation's secret and the button's action, so a card can be rendered
 * again after a restart even though Lockstep's database keeps only token hashes. A token alone never authorizes a
 * click: the stored state and the access policy decide.
 */
import { createHash, createHmac } from 'node:crypto';
import type { MemberName, RunId } from '../../domain/common/ids.ts';
import type { ActionRecord } from '../../ports/store.ts';

export interface ButtonAction {
  /** `recover` creates a new plan from the run's original request. */
  readonly kind: ActionRecord['kind'] | 'recover';
  readonly run: RunId;
  readonly step: string | null;
  readonly member: MemberName | null;
}

export function deriveActionToken(key: string, action: ButtonAction): string {
  return deriveToken(key, [action.kind, action.run, action.step ?? '', action.member ?? '']);
}

/** No element of `parts` may contain a newline, which is the separator. */
export function deriveToken(key: string, parts: readonly string[]): string {
  return createHmac('sha256', key).update(parts.join('\n')).digest('base64url').slice(0, 32);
}

/** Returns the hex SHA-256 of a button token, which is the form that Lockstep's database keeps. */
export function hashToken(token: string): string {
  return createHash('sha256').update(token).digest('hex');
}

export function buildActionRecord(
  key: string,
  action: ButtonAction & Pick<ActionRecord, 'kind'>,
): Omit<ActionRecord, 'consumedAt'> {
  return { tokenHash: hashToken(deriveActionToken(key, action)), ...action };
}
