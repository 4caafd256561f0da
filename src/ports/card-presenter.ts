/**
 * Port for rendering a card's subject into a message at delivery time. The outbox stores references instead of rendered
 * text, so that several changes collapse into one edit. Implemented in `src/app`.
 */
import type { Platform } from '../domain/common/person.ts';
import type { CardSubject } from './store.ts';
import type { RenderedMessage } from './chat.ts';

export interface CardPresenter {
  /** Returns null if there is nothing left to show. */
  render(subject: CardSubject, platform: Platform): Promise<RenderedMessage | null>;
}
