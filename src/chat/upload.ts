/** Computes upload timeouts from file size, so that a slow upload is not mistaken for a lost connection. */

const MIN_UPLOAD_TIMEOUT_MS = 10_000;
/** The slowest supported connection: 512 kbit/s. */
const BYTES_PER_MS = 64;
export const MAX_UPLOAD_TIMEOUT_MS = 180_000;

export function computeUploadTimeoutMs(files: readonly { readonly bytes: Uint8Array }[]): number {
  const bytes = files.reduce((sum, file) => sum + file.bytes.byteLength, 0);
  return Math.min(MIN_UPLOAD_TIMEOUT_MS + Math.ceil(bytes / BYTES_PER_MS), MAX_UPLOAD_TIMEOUT_MS);
}
