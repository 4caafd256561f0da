/**
 * Maps refusal codes to the findings that explain them. A guard knows only a code, whereas the diagnosis has read the
 * logs and compared the members. Reusing the finding keeps a refusal consistent with the findings shown next to it.
 */
import type { RefusalCode } from '../../domain/enums/refusal-codes.ts';
import type { FindingKind } from '../../domain/finding/finding-kinds.ts';
import type { Finding } from '../../domain/finding/finding.ts';
import type { PlannerContext } from '../../procedures/shared/planner-context.ts';

const FINDINGS_BY_REFUSAL: Readonly<Partial<Record<RefusalCode, readonly FindingKind[]>>> = {
  'crash-loop-other-cause': [
    'crash-loop-other-cause',
    'release-fails',
    'raft-damaged',
    'unit-failed-or-disabled',
    'schema-newer',
    'local-schema-newer',
    'schema-inconsistent',
    'own-row-missing',
    'address-missing',
    'member-removed',
  ],
  'own-row-missing': ['cluster-split', 'member-removed', 'not-clustered'],
  'not-clustered': ['not-clustered'],
  'quorum-lost': ['quorum-lost'],
  'probe-incomplete': [
    'database-silent',
    'quorum-lost',
    'units-missing',
    'daemon-hung',
    'daemon-stopping',
    'address-missing',
    'socket-missing',
  ],
  'inventory-mismatch': [
    'dead-member-running',
    'recovery-unfinished',
    'cluster-split',
    'certificate-mismatch',
    'member-removed',
    'not-clustered',
    'name-outdated',
    'raft-node-left-over',
    'inventory-mismatch',
  ],
  'refresh-in-progress': ['refresh-in-progress'],
  'patch-left-over': ['recovery-tarball', 'patch-left-over'],
  'recovery-tarball': ['recovery-tarball'],
  'upgrade-waiting': [
    'daemon-down',
    'certificate-mismatch',
    'member-removed',
    'peer-unreachable',
    'address-missing',
    'quorum-lost',
  ],
  'running-differs-from-installed': ['running-differs-from-installed'],
};

/** Returns the first finding that explains the refusal code and whose remediation is not `recover` or `explain`. */
export function findExplainingFinding({ input }: PlannerContext, code: RefusalCode): Finding | null {
  const { findings } = input.diagnosis;
  if (code === 'in-step') {
    return findings.find(({ severity, way }) => severity !== 'info' && !isCircularCommand(way.command?.name)) ?? null;
  }
  const kinds = FINDINGS_BY_REFUSAL[code] ?? [];
  return findings.find(({ kind, way }) => kinds.includes(kind) && !isCircularCommand(way.command?.name)) ?? null;
}

/** Suggesting `recover` or `explain` after a refused recovery would send the user in a circle. */
function isCircularCommand(command: string | undefined): boolean {
  return command === 'recover' || command === 'explain';
}
