/** The snap picks its ZFS tools when it starts, by the major and minor version of the kernel's module. */
import type { SnapZfsTools } from './boot-facts.ts';

/** Returns the major and minor version, such as `2.1` for `2.1.5-1ubuntu6`. */
export function toZfsSeries(moduleVersion: string | null): string | null {
  return /^\d+\.\d+/.exec(moduleVersion ?? '')?.[0] ?? null;
}

export function hasZfsTools(
  { tools, isExternal }: Pick<SnapZfsTools, 'tools' | 'isExternal'>,
  moduleVersion: string | null,
): boolean {
  return isExternal || tools.includes(toZfsSeries(moduleVersion) ?? '');
}
