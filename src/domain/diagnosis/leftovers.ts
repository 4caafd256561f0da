/** Things that somebody left on a member and that change what its next start does: patch files, recovery tarballs, other binaries. */
import { type Evidence, type Finding, findingOf } from '../finding/finding.ts';
import { commandTo } from '../finding/remediation.ts';
import { isRecent, newestLine } from './log.ts';
import { memberNow, type ReachedView, type Situation } from './situation.ts';
import { logEvidence, namesOf, snapEvidence } from './text.ts';

export function leftoverRules(situation: Situation): readonly Finding[] {
  return [...patches(situation), ...tarballs(situation), ...debugBinary(situation), ...bump(situation)];
}

function patches(situation: Situation): readonly Finding[] {
  const named = situation.reached.filter((view) => hasPatch(view.facts.leftovers) && !isOfClusterEdit(view));
  if (named.length === 0) return [];
  return [
    findingOf(
      { kind: 'patch-left-over', members: namesOf(named), says: {} },
      {
        severity: 'warning',
        evidence: named.flatMap(patchEvidence),
        command: commandTo('status', situation.cluster),
      },
    ),
  ];
}

/** `lxd cluster edit` writes a patch file of its own, which gives the rows their new addresses at the next start. */
function isOfClusterEdit({ facts }: ReachedView): boolean {
  return (
    /^\s*UPDATE nodes SET address\s*=/i.test(facts.leftovers?.patchGlobal ?? '') && facts.leftovers?.patchLocal !== true
  );
}

function hasPatch(leftovers: ReachedView['facts']['leftovers']): boolean {
  return leftovers !== null && (leftovers.patchGlobal !== null || leftovers.patchLocal);
}

function patchEvidence(view: ReachedView): readonly Evidence[] {
  const { leftovers } = view.facts;
  if (leftovers === null) return [];
  return [
    ...(leftovers.patchGlobal === null
      ? []
      : [snapEvidence(view, { shows: 'patch-file', text: leftovers.patchGlobal })]),
    ...(leftovers.patchLocal ? [snapEvidence(view, { shows: 'file', name: 'patch.local.sql' })] : []),
  ];
}

function tarballs(situation: Situation): readonly Finding[] {
  const lying = (view: ReachedView): boolean => view.facts.leftovers?.recoveryTarball === true;
  const consuming = (view: ReachedView): Evidence | null => {
    const line = view.phase === 'serving' ? null : newestLine(view.facts, ['recovery_tarball']);
    return line !== null && isRecent(line, memberNow(view.observation)) ? logEvidence(view.member, line) : null;
  };
  const named = situation.reached.filter((view) => lying(view) || consuming(view) !== null || isOfClusterEdit(view));
  if (named.length === 0) return [];
  return [
    findingOf(
      {
        kind: 'recovery-tarball',
        members: namesOf(named),
        says: {
          edited: namesOf(named.filter(isOfClusterEdit)),
          isIdle: situation.reached.every(({ phase }) => phase === 'stopped'),
        },
      },
      {
        severity: 'warning',
        evidence: named.flatMap((view) => {
          const line = consuming(view);
          return [
            ...(lying(view) ? [snapEvidence(view, { shows: 'file', name: 'lxd_recovery_db.tar.gz' })] : []),
            ...(isOfClusterEdit(view) ? patchEvidence(view) : []),
            ...(line === null ? [] : [line]),
          ];
        }),
        command: commandTo('status', situation.cluster),
      },
    ),
  ];
}

function debugBinary(situation: Situation): readonly Finding[] {
  const named = situation.reached.filter((view) => view.facts.leftovers?.lxdDebug === true);
  if (named.length === 0) return [];
  return [
    findingOf(
      { kind: 'lxd-debug', members: namesOf(named), says: {} },
      {
        severity: 'warning',
        evidence: named.map((view) => snapEvidence(view, { shows: 'lxd-debug', exe: view.facts.process?.exe ?? null })),
        command: commandTo('status', situation.cluster),
      },
    ),
  ];
}

function bump(situation: Situation): readonly Finding[] {
  const named = situation.reached.filter((view) => (view.facts.extensionBump ?? 0) !== 0);
  if (named.length === 0) return [];
  return [
    findingOf(
      { kind: 'extension-bump-env', members: namesOf(named), says: {} },
      {
        severity: 'warning',
        evidence: named.map((view) => snapEvidence(view, { shows: 'bump', count: view.facts.extensionBump ?? 0 })),
        command: commandTo('status', situation.cluster),
      },
    ),
  ];
}
