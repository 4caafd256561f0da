/**
 * Maps refusal codes to the findings that explain them. A guard knows only a code, whereas the diagnosis has read the
 * logs and compared the members. Reusing the finding keeps a refusal consistent with the findings shown next to it.
 */
import type { FindingKind } from '../../domain/finding/finding-kinds.ts';
import type { RefusalCode } from '../../domain/finding/refusal-codes.ts';
import type { Finding } from '../../domain/finding/finding.ts';
import type { PlannerContext } from '../../procedures/shared/planner-context.ts';

const FINDINGS_BY_REFUSAL: Readonly<Partial<Record<RefusalCode, readonly FindingKind[]>>> = {
  'crash-loop-other-cause': [
    'crash-loop-other-cause',
    'release-fails',
    'raft-damaged',
    'unit-failed-or-disabled',
    'schema-newer',
    'row-ahead',
    'local-schema-newer',
    'schema-inconsistent',
    'address-missing',
    'member-removed',
  ],
  'schema-newer': ['row-ahead'],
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

export function listExplainingFindings({ input }: PlannerContext, code: RefusalCode): readonly Finding[] {
  return input.diagnosis.findings.filter(({ kind, severity }) =>
    code === 'in-step' ? severity !== 'info' : FINDINGS_BY_REFUSAL[code]?.includes(kind) === true,
  );
}
