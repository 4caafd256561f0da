/** Creates certificates with chosen dates and faults, using the host's openssl. */
import { execFileSync, spawnSync } from 'node:child_process';
import { createHash, X509Certificate } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { DAY_MS } from '../../../src/domain/time/units.ts';

export const HAS_OPENSSL = spawnSync('openssl', ['version']).status === 0;

export interface CertificatePair {
  readonly certificate: string;
  readonly key: string;
  readonly fingerprint: string;
}

export interface PairOptions {
  /** Both in ms from now. */
  readonly validFrom?: number;
  readonly validUntil?: number;
  readonly name?: string;
  readonly usage?: string;
}

export function computeFingerprint(pem: string): string {
  return createHash('sha256').update(new X509Certificate(pem).raw).digest('hex');
}

export function createPair(options: PairOptions = {}): CertificatePair {
  const { validFrom = -10 * DAY_MS, validUntil = 90 * DAY_MS, name = 'DNS:lxd.test', usage = 'serverAuth' } = options;
  const cwd = mkdtempSync(join(tmpdir(), 'lockstep-pair-'));
  const openssl = (args: string): unknown => execFileSync('openssl', args.split(' '), { cwd, stdio: 'pipe' });
  const formatDate = (ms: number): string => new Date(Date.now() + ms).toISOString().replace(/[-:T]|\.\d+/g, '');
  try {
    const config = [
      '[req]\nprompt=no\ndistinguished_name=subject\n[subject]\nCN=test',
      '[ca]\ndefault_ca=issuer\n[issuer]\ndatabase=index\nrand_serial=yes\nnew_certs_dir=.\ndefault_md=sha256\npolicy=names',
      `x509_extensions=server\n[names]\ncommonName=supplied\n[server]\nextendedKeyUsage=${usage}\nsubjectAltName=${name}\n`,
    ];
    writeFileSync(join(cwd, 'config'), config.join('\n'));
    writeFileSync(join(cwd, 'index'), '');
    openssl('req -config config -new -newkey ec -pkeyopt ec_paramgen_curve:secp384r1 -nodes -keyout key -out request');
    const dates = `-startdate ${formatDate(validFrom)} -enddate ${formatDate(validUntil)}`;
    openssl(`ca -config config -batch -notext -selfsign ${dates} -keyfile key -in request -out crt`);
    const certificate = readFileSync(join(cwd, 'crt'), 'utf8');
    return { certificate, key: readFileSync(join(cwd, 'key'), 'utf8'), fingerprint: computeFingerprint(certificate) };
  } finally {
    rmSync(cwd, { recursive: true, force: true });
  }
}
