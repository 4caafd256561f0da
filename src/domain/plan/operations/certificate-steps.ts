/** The steps of `renew-certificate`. A fingerprint is the hex SHA-256 of a certificate, as LXD prints it. */
import type { RunId } from '../../common/ids.ts';

/**
 * Where the run's certificate and key come from: the source member generates them, an administrator has supplied them
 * there, or they are the ones that it already has.
 */
export type PairOrigin = 'generated' | 'supplied' | 'current';

interface Replacement {
  readonly run: RunId;
  /** The fingerprint of the member's certificate when the run was planned, or null if it had none. */
  readonly previous: string | null;
}

export type CertificateStepParams =
  /** Check the pair and publish it for `receive-file`. A pair that is yet to be generated has no fingerprint. */
  | {
      readonly kind: 'stage-certificate';
      readonly run: RunId;
      readonly origin: PairOrigin;
      readonly fingerprint: string | null;
    }
  /** Check that the member can use the run's pair, and keep a copy of its current one. */
  | ({ readonly kind: 'prepare-certificate' } & Replacement)
  /** Have LXD install and load the pair on all members, through this member's API. */
  | ({ readonly kind: 'update-certificate' } & Replacement)
  /** Replace the member's `cluster.crt` and `cluster.key`, which LXD reads at its next start. */
  | ({ readonly kind: 'install-certificate' } & Replacement)
  /** Wait up to `waitS` until LXD is online with the run's certificate, and report its fingerprint and expiry. */
  | { readonly kind: 'await-certificate'; readonly run: RunId; readonly waitS: number };
