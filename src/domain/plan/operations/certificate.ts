/** Message params of the operation `renew-certificate`. */
import type { MemberName } from '../../common/ids.ts';
import type { PairOrigin } from './certificate-steps.ts';

type Members = readonly MemberName[];

/**
 * - `api`: the members accept the certificate, so LXD replaces it everywhere without a restart.
 * - `files`: they reject it because it has expired, so the files are replaced and all members restart together.
 * - `repair`: some members get the certificate that the others use, and restart.
 */
export type RenewalMethod = 'api' | 'files' | 'repair';

export interface CertificateDetails {
  readonly method: RenewalMethod;
  readonly origin: PairOrigin;
  readonly source: MemberName;
  /** The members that get the pair. */
  readonly members: Members;
  /** The certificate that they get, or null if it is yet to be generated. */
  readonly certificate: { readonly fingerprint: string; readonly notAfter: number } | null;
  /** The members whose online daemon is restarted. */
  readonly interrupted: Members;
  /** As for a restart. */
  readonly outage: 'none' | 'brief' | 'already-down';
  /** `cluster.healing_threshold` if it is on during a restart, because LXD cannot change it without its certificate. */
  readonly healingS: number | null;
  /** The links to other clusters, which pin the old certificate. Empty if they could not be read, absent if there are none. */
  readonly links?: readonly string[];
  /** `acme.domain`, with the method `files`. Null if it could not be read, absent if it is not set. Untrusted member output. */
  readonly acmeDomain?: string | null;
}

export interface CertificateTypes {
  readonly options: object;
  readonly details: CertificateDetails;
}

export type SuppliedPairProblem = 'no-certificate' | 'no-key' | 'dates' | 'no-dns-name' | 'no-server-auth' | 'in-use';

export interface CertificateRefusals {
  'certificate-unread': { readonly members: Members };
  'certificate-no-openssl': { readonly members: Members };
  'certificate-clock': { readonly members: Members; readonly limitMs: number };
  'certificate-server-expired': { readonly members: Members };
  'certificate-authority': { readonly members: Members };
  /** `error` is LXD's warning about its last renewal. Untrusted member output. */
  'certificate-acme': { readonly domain: string; readonly error: string | null };
  'certificate-supplied': { readonly member: MemberName; readonly problem: SuppliedPairProblem };
  'certificate-supplied-differ': { readonly members: Members };
  /** The named member needs no repair. */
  'certificate-in-place': { readonly member: MemberName };
  /** A repair of the named member is not enough. `members` are the others that need one, or none if it has expired. */
  'certificate-not-only': { readonly member: MemberName; readonly members: Members };
  /** Nothing shows that these hosts, which would receive the private key, belong to the source's cluster. */
  'certificate-stranger': { readonly members: Members; readonly source: MemberName };
  'certificate-mixed': object;
  'certificate-not-in-use': { readonly member: MemberName };
}
