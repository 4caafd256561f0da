/** What Lockstep can send to a member. */

/** A call of the member program: a command with `key=value` arguments. */
export interface MemberCall {
  /** The name of a file in `src/lxd/member/steps` or `src/lxd/member/commands`, without `.sh`. */
  readonly command: string;
  readonly args: Readonly<Record<string, string>>;
}

export type ExecPayload =
  | { readonly call: MemberCall }
  /**
   * A POSIX `sh` script, which only a login with a shell can run. It runs only if it was received completely, through
   * `sudo -n` if that is configured, and with empty standard input.
   */
  | { readonly text: string };
