export type AvailableUpdate =
  | { readonly kind: 'up-to-date' }
  /**
   * The build that the next refresh would install. snapd follows the channel, so it may be older than the installed
   * build.
   */
  | { readonly kind: 'offered'; readonly version: string; readonly revision: string };

/**
 * The result of an update check. `unknown` means that snapd or the snap store did not respond, which implies nothing
 * about the channel. `text` is truncated, untrusted member output.
 */
export type UpdateCheckResult = AvailableUpdate | { readonly kind: 'unknown'; readonly text: string };
