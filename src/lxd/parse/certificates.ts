/** Parses the member's certificates. The probe sends the Base64 text of the first certificate in each file. */
import { createHash, X509Certificate } from 'node:crypto';
import type { CertificateFacts, MemberFacts, SuppliedPairFacts } from '../../domain/observation/observation.ts';
import { decodeLatin1, splitLines } from './bytes.ts';
import type { ProbeParts } from './part.ts';

const SERVER_AUTH_OID = '1.3.6.1.5.5.7.3.1';

function getText(parts: ProbeParts, name: string): string {
  return decodeLatin1(parts.get(name)?.bytes ?? new Uint8Array());
}

function decodeCertificate(parts: ProbeParts, name: 'cluster.crt' | 'server.crt' | 'new-cluster.crt'): Buffer {
  return Buffer.from(getText(parts, name), 'base64');
}

function parseX509(der: Buffer): X509Certificate | null {
  if (der.length === 0) return null;
  try {
    return new X509Certificate(der);
  } catch {
    return null;
  }
}

function parseValidity(certificate: X509Certificate | null): CertificateFacts | null {
  if (certificate === null) return null;
  const validity = { notBefore: Date.parse(certificate.validFrom), notAfter: Date.parse(certificate.validTo) };
  return Number.isNaN(validity.notBefore + validity.notAfter) ? null : validity;
}

function computeFingerprint(der: Buffer): string {
  return createHash('sha256').update(der).digest('hex');
}

function parseSuppliedCertificate(parts: ProbeParts): SuppliedPairFacts['certificate'] {
  const der = decodeCertificate(parts, 'new-cluster.crt');
  const certificate = parseX509(der);
  const validity = parseValidity(certificate);
  if (certificate === null || validity === null) return null;
  // This is the extended key usage. A certificate without one allows everything.
  const usages: readonly string[] | undefined = certificate.keyUsage;
  return {
    ...validity,
    fingerprint: computeFingerprint(der),
    hasDnsName: /(?:^|, )DNS:/.test(certificate.subjectAltName ?? ''),
    allowsServerAuth: usages?.includes(SERVER_AUTH_OID) ?? true,
  };
}

/** Returns null if the probe did not read the certificates. */
export function parseCertificates(parts: ProbeParts): NonNullable<MemberFacts['certificates']> | null {
  if (['cluster.crt', 'server.crt'].some((name) => parts.get(name)?.code !== 0)) return null;
  const files = splitLines(getText(parts, 'files'));
  const server = decodeCertificate(parts, 'server.crt');
  return {
    cluster: parseValidity(parseX509(decodeCertificate(parts, 'cluster.crt'))),
    server: parseValidity(parseX509(server)),
    ...(server.length === 0 ? {} : { serverFingerprint: computeFingerprint(server) }),
    ...(files.includes('cluster-ca') ? { hasAuthority: true } : {}),
    ...(parts.has('new-cluster.crt')
      ? { supplied: { certificate: parseSuppliedCertificate(parts), hasKey: files.includes('new-cluster-key') } }
      : {}),
  };
}

/** Returns the hex SHA-256 of the cluster certificate, or null if the file is missing or contains no certificate. */
export function parseClusterFingerprint(parts: ProbeParts): string | null {
  const der = decodeCertificate(parts, 'cluster.crt');
  return der.length === 0 ? null : computeFingerprint(der);
}
