/** What Lockstep can send to a member. */

/** A call of the member program: a command with `key=value` arguments. */
export interface MemberCall {
  /** The name of a file in `src/lxd/member/steps` or `src/lxd/member/commands`, without `.sh`. */
  readonly command: string;
  readonly args: Readonly<Record<string, string>>;
}

export type ExecPayload =
  /** `input` is the standard input of a command that reads it. Such a call cannot have the argument `timeout`. */
  | { readonly call: MemberCall; readonly input?: Uint8Array }
  /**
   * A POSIX `sh` script, which only a login with a shell can run. It runs only if it was received completely, through
   * `sudo -n` if that is configured, and with empty standard input.
   */
  | { readonly text: string };
