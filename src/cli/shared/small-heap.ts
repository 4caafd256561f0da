/** Keeps the process small while it reads a long history. V8 would let its heap grow to four times the live data. */
export async function preferSmallHeap(): Promise<void> {
  const { setFlagsFromString } = await import('node:v8');
  setFlagsFromString('--heap-growing-percent=15');
  setFlagsFromString('--semi-space-growth-factor=1');
}
