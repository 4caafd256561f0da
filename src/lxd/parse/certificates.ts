/** Parses `cluster.crt` and `server.crt`. The probe sends the Base64 text of the first certificate in each file. */
import { createHash, X509Certificate } from 'node:crypto';
import type { CertificateFacts, MemberFacts } from '../../domain/observation/observation.ts';
import { decodeLatin1 } from './bytes.ts';
import type { ProbeParts } from './part.ts';

function decodeCertificate(parts: ProbeParts, name: 'cluster.crt' | 'server.crt'): Buffer {
  return Buffer.from(decodeLatin1(parts.get(name)?.bytes ?? new Uint8Array()), 'base64');
}

function parseValidity(der: Buffer): CertificateFacts | null {
  if (der.length === 0) return null;
  try {
    const { validFrom, validTo } = new X509Certificate(der);
    const validity = { notBefore: Date.parse(validFrom), notAfter: Date.parse(validTo) };
    return Number.isNaN(validity.notBefore + validity.notAfter) ? null : validity;
  } catch {
    return null;
  }
}

/** Returns null if the probe did not read the certificates. */
export function parseCertificates(parts: ProbeParts): NonNullable<MemberFacts['certificates']> | null {
  if (!parts.has('cluster.crt')) return null;
  return {
    cluster: parseValidity(decodeCertificate(parts, 'cluster.crt')),
    server: parseValidity(decodeCertificate(parts, 'server.crt')),
  };
}

/** Returns the hex SHA-256 of the cluster certificate, or null if the file is missing or contains no certificate. */
export function parseClusterFingerprint(parts: ProbeParts): string | null {
  const der = decodeCertificate(parts, 'cluster.crt');
  return der.length === 0 ? null : createHash('sha256').update(der).digest('hex');
}
