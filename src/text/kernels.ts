/** Says that hosts run an older kernel than they have. The status card, a run's result and its report say the same. */
import { groupBy } from '../domain/common/group-by.ts';
import type { UnusedKernel } from '../domain/observation/boot-facts.ts';
import { inflect, joinSentences, listTruncated } from './grammar.ts';

/** Returns an empty string if there are no such hosts. */
export function formatUnusedKernels(hosts: readonly (UnusedKernel & { readonly member: string })[]): string {
  const sentences = groupBy(hosts, ({ running, installed }) => `${running} ${installed}`).map((same) => {
    const names = listTruncated(same.map(({ member }) => member));
    const { running = '', installed = '' } = same[0] ?? {};
    return `${names} ${inflect(same.length, 'runs', 'run')} kernel ${running}, although ${installed} was installed before the last boot.`;
  });
  if (sentences.length === 0) return '';
  return joinSentences(...sentences, "Check the boot loader's default, such as GRUB_DEFAULT, before another reboot.");
}
