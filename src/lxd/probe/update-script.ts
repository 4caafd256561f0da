/**
 * Read-only scripts that ask a member which updates the snap store has, using the probe's output framing. They are
 * separate from the probe because snapd contacts the snap store over the network, which may be slow or fail, and the
 * probe must not wait for that.
 */
import { RECORD_START, PRINT_FRAME, buildNonceLine, FRAME_SETUP } from './frame.ts';
import { PROLOGUE } from './prologue.ts';

/** The timeout of a snap store query on the member, in seconds. On its own, `snap` would wait for two minutes. */
export const UPDATE_CHECK_TIMEOUT_S = 30;

const LIST_UPDATES = `run offer ${String(UPDATE_CHECK_TIMEOUT_S)} snap refresh --list &
wait
`;

const LIST_CHANNELS = `run channels ${String(UPDATE_CHECK_TIMEOUT_S)} snap info lxd &
wait
`;

/** Builds the script that lists the revision in each channel (`snap info lxd`). */
export function compileChannels(nonce: string): string {
  return [PROLOGUE, buildNonceLine(nonce), FRAME_SETUP, RECORD_START, LIST_CHANNELS, PRINT_FRAME].join('');
}

/**
 * Builds the script that checks for an update (`snap refresh --list`). `nonce` must be unique for each request. Throws
 * on an invalid nonce, which is a bug in the caller.
 */
export function compileUpdateCheck(nonce: string): string {
  return [PROLOGUE, buildNonceLine(nonce), FRAME_SETUP, RECORD_START, LIST_UPDATES, PRINT_FRAME].join('');
}
