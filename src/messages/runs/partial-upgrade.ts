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
      : richText`A retry upgrades the rest.${choice}`;
  }
  return hasEnded === true
    ? richText`Finish with ${finish} or roll back with ${back}.`
    : richText`A retry upgrades the rest. To roll back, abort and run ${back}.`;
}
