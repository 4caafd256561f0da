/**
 * What diagnosis says of the trouble behind a reason: it has read the log and compared the members, where a guard knows a code. Owns which
 * finding speaks for which code, so that a refusal and the findings beside it never say two things.
 */
import type { Finding, FindingWay } from '../finding/finding.ts';
import type { FindingKind } from '../finding/finding-kinds.ts';
import type { RefusalCode } from '../plan/refusal.ts';
import type { Reason } from '../strategies/shared/reasons.ts';
import type { PlannerView } from '../strategies/shared/view.ts';

const SPEAKS_FOR: Readonly<Partial<Record<RefusalCode, readonly FindingKind[]>>> = {
  'crash-loop-other-cause': [
    'crash-loop-other-cause',
    'raft-damaged',
    'unit-failed-or-disabled',
    'schema-newer',
    'local-schema-newer',
    'schema-inconsistent',
    'own-row-missing',
  ],
  'not-clustered': ['not-clustered'],
  'quorum-lost': ['quorum-lost'],
  'probe-incomplete': ['database-silent', 'quorum-lost'],
  'inventory-mismatch': ['name-outdated', 'raft-node-left-over', 'inventory-mismatch'],
  'refresh-in-progress': ['refresh-in-progress'],
  'patch-left-over': ['recovery-tarball', 'patch-left-over'],
  'recovery-tarball': ['recovery-tarball'],
  'upgrade-waiting': ['daemon-down'],
  'running-differs-from-installed': ['running-differs-from-installed'],
};

/** The first finding that speaks for this code and does not lead back to a recovery. */
function speakerFor({ input }: PlannerView, code: RefusalCode): Finding | null {
  const { findings } = input.diagnosis;
  if (code === 'in-step') {
    return findings.find(({ severity, way }) => severity !== 'info' && !leadsBack(way.command?.name)) ?? null;
  }
  const kinds = SPEAKS_FOR[code] ?? [];
  return findings.find(({ kind, way }) => kinds.includes(kind) && !leadsBack(way.command?.name)) ?? null;
}

/** `explain` of what was just refused explains nothing more. */
function leadsBack(command: string | undefined): boolean {
  return command === 'recover' || command === 'explain';
}

export function diagnosedWay(view: PlannerView, code: RefusalCode): FindingWay | null {
  return speakerFor(view, code)?.way ?? null;
}

/** The reason as the finding gives it, so that both read alike. */
export function asDiagnosed(view: PlannerView, reasons: readonly Reason[]): readonly Reason[] {
  return reasons.map((reason) => {
    const { code } = reason;
    const finding = speakerFor(view, code);
    if (finding === null) return reason;
    return { code, says: { of: 'finding', finding, as: code === 'in-step' ? 'what-is-wrong' : 'sentence' } };
  });
}
