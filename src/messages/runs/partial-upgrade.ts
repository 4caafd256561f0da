/** Describes an upgrade that has reached only some members, and the two ways out of it. */
import { lxdCommand, type RichText, richText } from '../../domain/common/rich-text.ts';
import type { Packaging } from '../../domain/observation/packaging.ts';
import type { RunEventFields } from '../../domain/timeline/event-payloads.ts';
import { listAll } from '../../text/grammar.ts';

type PartialUpgrade = RunEventFields['upgrade-split'];

export function formatPartialUpgrade({ have, lack }: PartialUpgrade, pkg: Packaging): string {
  return `The new ${pkg.product} is installed on ${listAll(have)} but not on ${listAll(lack)}.`;
}

export function formatPartialUpgradeAdvice(event: PartialUpgrade, pkg: Packaging): RichText {
  const { cluster, revision, to, hasEnded } = event;
  const finish = lxdCommand(`upgrade ${cluster}${typeof to === 'string' ? ` --to ${to}` : ''}`);
  const back = lxdCommand(`upgrade ${cluster} --to ${revision ?? 'REVISION'}`);
  if (!pkg.hasSnapd) {
    const choice =
      revision === null ? '' : richText` To roll back${hasEnded === true ? '' : ', abort and run'}: ${back}`;
    return hasEnded === true
      ? richText`Finish with ${finish}.${choice}`
      : richText`A retry upgrades the rest. Members on which apt has not run yet may otherwise upgrade themselves 30 min after the start.${choice}`;
  }
  return hasEnded === true
    ? richText`Within 30 min, finish with ${finish} or roll back with ${back}, or LXD may refresh itself.`
    : richText`A retry upgrades the rest. To roll back, abort and run ${back}. Decide within 30 min, or LXD may refresh itself.`;
}
