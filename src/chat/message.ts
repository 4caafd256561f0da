/**
 * Types of the platform-neutral message model. Output from members must be placed in `code` blocks. Renderers always
 * escape `plain` text, truncate to their platform's limits, and say what they truncated.
 */
export type Inline =
  /**
   * If `since` (ms since the epoch) is set, the text is the time elapsed since then, and a renderer that redraws the
   * message may update it.
   */
  | { readonly kind: 'plain'; readonly text: string; readonly since?: number }
  | { readonly kind: 'strong'; readonly text: string }
  | { readonly kind: 'mono'; readonly text: string }
  /** A timestamp, in ms since the epoch. */
  | { readonly kind: 'time'; readonly at: number; readonly now: number }
  | { readonly kind: 'user'; readonly principal: string; readonly name: string }
  | { readonly kind: 'link'; readonly text: string; readonly url: string };

export type Tone = 'good' | 'info' | 'warning' | 'danger' | 'neutral';

export type Block =
  | { readonly kind: 'heading'; readonly text: string }
  | { readonly kind: 'text'; readonly parts: readonly Inline[] }
  | {
      readonly kind: 'fields';
      readonly fields: readonly { readonly label: string; readonly value: readonly Inline[] }[];
      /** Each label stays on the line of its value, as in a list of events. Otherwise chat shows it above the value. */
      readonly isCompact?: true;
    }
  | {
      readonly kind: 'table';
      readonly columns: readonly string[];
      readonly rows: readonly (readonly string[])[];
      /** If set, chat shows one table of the columns with these indexes, in this order. The console shows all. */
      readonly chatColumns?: readonly number[];
    }
  | {
      readonly kind: 'code';
      readonly text: string;
      readonly title: string | null;
      /** The renderer may show only the first lines, because another command shows the full text. */
      readonly fold?: true;
      /** Lockstep wrote these lines to be pasted, so a renderer must not wrap or prefix them. */
      readonly isVerbatim?: true;
    }
  /** Secondary text in a small font. */
  | { readonly kind: 'note'; readonly parts: readonly Inline[] }
  | { readonly kind: 'divider' }
  | { readonly kind: 'image'; readonly alt: string; readonly file: string };

export interface Action {
  readonly label: string;
  readonly style: 'primary' | 'danger' | 'plain';
  /** Opaque single-use token. Lockstep's database stores its hash and the action that it stands for. */
  readonly token: string;
  /** Confirmation dialog shown before the click takes effect. Null if none is needed. */
  readonly confirm: { readonly title: string; readonly text: string } | null;
  /** Extra text that the action needs. Chat platforms ask for it in a form; the console reads the rest of the line. */
  readonly ask?: InputPrompt;
  /** Chat platforms first ask `ChatApi.loadForm` for a form to open. Without one, this is an ordinary button. */
  readonly opensForm?: true;
  /** The equivalent typed command, without the `/lxd` prefix. */
  readonly command?: string;
}

export interface InputPrompt {
  readonly title: string;
  readonly label: string;
  readonly required: boolean;
}

export interface Message {
  /** One-line summary for push notifications, screen readers and logs. */
  readonly summary: string;
  /**
   * Names the thread that the message starts or is posted in, on platforms where threads have names. The name is never
   * changed, so it must not describe a passing state. Defaults to the summary of the thread's root message.
   */
  readonly topic?: string;
  readonly tone: Tone;
  readonly blocks: readonly Block[];
  readonly actions: readonly Action[];
  /** Marks progress that an output must show even if it does not repeat the whole card. */
  readonly isMilestone?: true;
}
