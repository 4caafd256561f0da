/** Parses what `member/probe/boot.sh` reports about the host's current and next boot. */
import { sha256 } from '../../domain/common/canonical-json.ts';
import type { InstalledKernel, SnapZfsTools, UnfinishedPackages } from '../../domain/observation/boot-facts.ts';
import type { MemberFacts } from '../../domain/observation/observation.ts';
import { findLineValue, parseCount, splitLines } from './bytes.ts';
import { getPartText, type ProbeParts } from './part.ts';

export type BootFacts = Pick<
  MemberFacts,
  'bootId' | 'isRebootRequired' | 'rebootRequiredBy' | 'kernels' | 'snapZfs' | 'unfinishedPackages' | 'aptStamp'
>;

/** Like GRUB, it ignores the files that dpkg and administrators leave next to a kernel. */
const KERNEL_VERSION = /^(?!.*\.(?:dpkg-\w+|old|bak|sig)$)\d+\.\d[\w.+~-]{0,80}$/;

/** Only `modules.dep` proves that a kernel lacks the module, because `modules.builtin` is there before any is built. */
function parseZfsModule(lines: readonly string[], version: string): Pick<InstalledKernel, 'hasZfs'> {
  const [loadable, builtIn] = ['dep', 'builtin'].map((list) => {
    const line = lines.find((one) => one.startsWith('zfs-module ') && one.includes(`/${version}/modules.${list}:`));
    return parseCount(line?.split(':').at(-1));
  });
  if ((builtIn ?? 0) > 0) return { hasZfs: true };
  return typeof loadable === 'number' ? { hasZfs: loadable > 0 } : {};
}

function parseKernel(lines: readonly string[], version: string, installedAt: number): InstalledKernel {
  const initrd = findLineValue(lines, `initrd ${version}`);
  const zfsVersion = /^\d+\.\d[\w.+~-]{0,80}$/.exec(findLineValue(lines, `zfs-version ${version}`) ?? '')?.[0];
  return {
    version,
    installedAt,
    ...((initrd === 'present' || initrd === 'empty' || initrd === 'missing') && { initrd }),
    ...parseZfsModule(lines, version),
    ...(zfsVersion !== undefined && { zfsVersion }),
  };
}

function parseKernels(lines: readonly string[]): BootFacts['kernels'] {
  const running = findLineValue(lines, 'kernel-running') ?? '';
  const installed = lines.flatMap((line) => {
    const [, changedS, version = ''] = /^kernel (\d{1,12}) .*\/vmlinu[xz]-(.*)$/.exec(line) ?? [];
    return KERNEL_VERSION.test(version) ? [parseKernel(lines, version, Number(changedS) * 1000)] : [];
  });
  if (!KERNEL_VERSION.test(running) || installed.length === 0) return undefined;
  return { running, installed, ...(lines.includes('booted-with-initrd') && { isBootedWithInitrd: true }) };
}

function parseSnapZfs(lines: readonly string[]): SnapZfsTools | undefined {
  const tools = findLineValue(lines, 'zfs-tools');
  if (tools === null) return undefined;
  const external = findLineValue(lines, 'zfs-external');
  return {
    tools: tools.split(' ').filter((word) => /^\d{1,3}\.\d{1,3}$/.test(word)),
    isExternal: external === 'true',
    supportsExternal: external !== null,
  };
}

function parseUnfinishedPackages(parts: ProbeParts): UnfinishedPackages | null {
  const text = getPartText(parts, 'unfinished');
  if (!text.ok) return null;
  const lines = splitLines(text.value);
  const packages = lines.flatMap((line) => {
    const [, status, name] = /^([a-z-]+) ([a-z0-9][a-z0-9.+-]{0,200})$/.exec(line) ?? [];
    return name === undefined ? [] : [{ name, isHalfInstalled: status === 'half-installed' }];
  });
  return { packages, isBusy: lines.includes('busy') };
}

function parseAptStamp(lines: readonly string[]): Pick<BootFacts, 'aptStamp'> {
  const state = lines.filter((line) => line.startsWith('apt-state '));
  if (state.length === 0) return {};
  return { aptStamp: state[0] === 'apt-state none' ? null : sha256(state.join('\n')).slice(0, 16) };
}

/** `lines` are those of the part `files`. */
export function parseBoot(parts: ProbeParts, lines: readonly string[]): BootFacts {
  const bootId = findLineValue(lines, 'boot-id') ?? '';
  const rebootRequired = findLineValue(lines, 'reboot-required');
  const requiredBy = lines.flatMap(
    (line) => /^reboot-required-by ([a-z0-9][a-z0-9+.:-]{0,150})$/.exec(line)?.[1] ?? [],
  );
  const [kernels, snapZfs] = [parseKernels(lines), parseSnapZfs(lines)];
  return {
    ...(kernels !== undefined && { kernels }),
    ...(snapZfs !== undefined && { snapZfs }),
    ...(parts.has('unfinished') && { unfinishedPackages: parseUnfinishedPackages(parts) }),
    ...parseAptStamp(lines),
    ...(/^[0-9a-f-]{36}$/.test(bootId) ? { bootId } : {}),
    ...(rebootRequired === null ? {} : { isRebootRequired: rebootRequired === 'yes' }),
    ...(requiredBy.length > 0 && { rebootRequiredBy: [...new Set(requiredBy)] }),
  };
}
