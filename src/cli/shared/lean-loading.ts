/**
 * Settings of V8 that keep the service small. They are set here, because no `node` command line is common to all
 * ways of installing Lockstep.
 */
import { setFlagsFromString } from 'node:v8';

const DEFAULT_GROWTH_FACTOR = 2;

/**
 * Loads a large amount of code without growing the heap's young generation. Nearly all that loading allocates survives,
 * which V8 answers by growing it to 32 MB or more. Afterwards it can grow again, because a small one slows large commands.
 */
export async function loadLean<T>(load: () => Promise<T>): Promise<T> {
  setFlagsFromString('--semi-space-growth-factor=1');
  try {
    return await load();
  } finally {
    setFlagsFromString(`--semi-space-growth-factor=${DEFAULT_GROWTH_FACTOR}`);
  }
}

export function tuneForService(): void {
  // During a run on a large cluster, V8 would let the heap grow to four times the live data.
  setFlagsFromString('--heap-growing-percent=50');
  // undici parses HTTP in WebAssembly. Optimizing that parser takes 30 MB, which the traffic of a chat bot never repays.
  setFlagsFromString('--no-wasm-dynamic-tiering --no-wasm-tier-up');
}
