/** How long an upload may take: a picture through a slow line is no lost connection. Pure. */

const MIN_UPLOAD_TIMEOUT_MS = 10_000;
/** 512 kbit/s, what a bad line still has. */
const BYTES_PER_MS = 64;
export const MAX_UPLOAD_TIMEOUT_MS = 180_000;

export function computeUploadTimeoutMs(files: readonly { readonly bytes: Uint8Array }[]): number {
  const bytes = files.reduce((sum, file) => sum + file.bytes.byteLength, 0);
  return Math.min(MIN_UPLOAD_TIMEOUT_MS + Math.ceil(bytes / BYTES_PER_MS), MAX_UPLOAD_TIMEOUT_MS);
}
