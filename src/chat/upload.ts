/** How long an upload may take: a picture through a slow line is no lost connection. Pure. */

const AT_LEAST_MS = 10_000;
/** 512 kbit/s, what a bad line still has. */
const BYTES_PER_MS = 64;
export const UPLOAD_MOST_MS = 180_000;

export function uploadLimitMs(files: readonly { readonly bytes: Uint8Array }[]): number {
  const bytes = files.reduce((sum, file) => sum + file.bytes.byteLength, 0);
  return Math.min(AT_LEAST_MS + Math.ceil(bytes / BYTES_PER_MS), UPLOAD_MOST_MS);
}
