/** The kinds of findings about cluster and server certificates that differ or expire. */
import type { MemberName } from '../../common/ids.ts';
import { DAY_MS } from '../../time/units.ts';
import type { KindTable } from '../kind-definition.ts';
import { FAULT, RISK } from '../problem-traits.ts';

export interface CertificatesParams {
  'certificate-mismatch':
    | {
        readonly of: 'file';
        /** The members that have the right certificate, and the one to copy it from. Empty and null if unknown. */
        readonly others: readonly MemberName[];
        readonly source: MemberName | null;
        /** The affected members whose daemon runs but is not ready. */
        readonly notReady: readonly MemberName[];
      }
    /** The file is right, but the daemon still uses the certificate that it replaced. */
    | { readonly of: 'not-loaded' };
  'certificate-expiring': CertificateExpiry;
  'certificate-expired': CertificateExpiry;
}

export type CertificateName = 'cluster' | 'server';

interface CertificateExpiry {
  readonly certificate: CertificateName;
  readonly notAfter: number;
  /** Negative after the expiry. */
  readonly remainingMs: number;
  /** The daemon should have renewed the cluster certificate through ACME by now. */
  readonly isAcme?: true;
  /** The members ignore the cluster certificate's dates. Once it has expired, the finding therefore names no member. */
  readonly isClientsOnly?: true;
}

const CERTIFICATE_DUE_MS = 7 * DAY_MS;

export const CERTIFICATES_KINDS: KindTable<CertificatesParams> = {
  'certificate-mismatch': {
    check: 'certificates',
    role: 'root-cause',
    startHazard: null,
    refusal: 'inventory-mismatch',
    blocksVersionChange: true,
    problem: { ...FAULT, repairedBy: 'certificate' },
  },
  'certificate-expiring': {
    check: 'certificates',
    role: 'advisory',
    startHazard: null,
    problem: { ...RISK, repairedBy: 'certificate' },
    findSubject: ({ certificate }) => certificate,
    measureExtent: ({ remainingMs }) => Number(remainingMs < CERTIFICATE_DUE_MS),
  },
  'certificate-expired': {
    check: 'certificates',
    role: 'root-cause',
    startHazard: null,
    blocksVersionChange: true,
    unhealthy: true,
    problem: { ...FAULT, repairedBy: 'certificate' },
    findSubject: ({ certificate }) => certificate,
    findExplainedCheck: ({ isClientsOnly }) => (isClientsOnly === true ? null : 'certificates'),
    affectsOnlyClients: ({ isClientsOnly }) => isClientsOnly === true,
  },
};
