/** Runs the steps of `renew-certificate`, and the probe's part of it, on real files with the host's openssl. */
import { X509Certificate } from 'node:crypto';
import { readdirSync, statSync } from 'node:fs';
import { beforeAll, describe, expect, test } from 'vitest';
import type { StepParams } from '../../src/domain/plan/step-kinds.ts';
import { DAY_MS } from '../../src/domain/time/units.ts';
import { MEMBER_COMMANDS } from '../../src/lxd/member-commands.ts';
import {
  type CertificatePair,
  computeFingerprint,
  createPair,
  HAS_OPENSSL,
  type PairOptions,
} from '../support/system/certificate-pair.ts';
import type { FakeMemberRoot } from '../support/member/member-root.ts';
import { probe } from '../support/member/probe.ts';
import { describeEachPackaging, RUN, runPostconditionCheck, runStep } from '../support/member/step-members.ts';

const GENERATE: StepParams = { kind: 'stage-certificate', run: RUN, origin: 'generated', fingerprint: null };

/** Answers like an online LXD that has loaded the certificate in `loaded`, and runs `on-put` for an update. */
const FAKE_CURL = `#!/bin/sh
cd "$LOCKSTEP_ROOT"
echo "curl $*" >>calls
case $* in
  *internal/ready) printf 200 ;;
  *cluster/certificate) for word; do case $word in @*) cp "\${word#@}" request ;; esac; done; . ./on-put ;;
  *) printf '{"metadata":{"environment":{"certificate_fingerprint":"%s"}}}' "$(cat loaded)" ;;
esac
`;

describeEachPackaging(({ members, commonDir, dataDir }) => {
  const RUN_DIR = `${commonDir}/lockstep/${RUN}`;
  const SUPPLIED = `${commonDir}/lockstep/new-cluster`;

  describe.skipIf(!HAS_OPENSSL)(HAS_OPENSSL ? 'with openssl' : 'with openssl (skipped: it is not installed)', () => {
    let old: CertificatePair;
    let other: CertificatePair;
    beforeAll(() => {
      [old, other] = [createPair(), createPair()];
    });

    const replace = (
      kind: 'prepare' | 'install' | 'update',
      previous: string | null = old.fingerprint,
    ): StepParams => ({
      kind: `${kind}-certificate`,
      run: RUN,
      previous,
    });

    function putPair(root: FakeMemberRoot, stem: string, { certificate, key }: CertificatePair): void {
      root.put(`${stem}.crt`, certificate);
      root.put(`${stem}.key`, key, 0o600);
    }

    function createMember(): FakeMemberRoot {
      const root = members.serving();
      putPair(root, `${dataDir}/cluster`, old);
      return root;
    }

    function stageSupplied(root: FakeMemberRoot, pair: CertificatePair) {
      putPair(root, SUPPLIED, pair);
      return runStep(root, {
        kind: 'stage-certificate',
        run: RUN,
        origin: 'supplied',
        fingerprint: pair.fingerprint,
      });
    }

    function createPreparedMember(): FakeMemberRoot {
      const root = createMember();
      root.standIn('curl', FAKE_CURL);
      root.put('loaded', old.fingerprint);
      expect(stageSupplied(root, other)).toMatchObject({ status: 'done' });
      expect(runStep(root, replace('prepare'))).toMatchObject({ status: 'done' });
      return root;
    }

    const refusedFor = (reason: string) => ({ status: 'refused', values: { reason } });

    test("generates one pair like LXD's own, however often the step is sent", () => {
      const root = createMember();
      expect(runPostconditionCheck(root, GENERATE)).toBe('not-done');
      const first = runStep(root, GENERATE);
      const published = root.read(`${RUN_DIR}/transfer-certificate`);
      const values = { fingerprint: computeFingerprint(published) };
      expect(first).toEqual({ kind: 'said', status: 'done', values });
      expect(runStep(root, GENERATE)).toEqual({ kind: 'said', status: 'already', values });
      expect(runPostconditionCheck(root, GENERATE)).toBe('done');
      const certificate = new X509Certificate(published);
      expect(certificate.publicKey.asymmetricKeyDetails).toEqual({ namedCurve: 'secp384r1' });
      expect(certificate).toMatchObject({ ca: false, keyUsage: ['1.3.6.1.5.5.7.3.1'] });
      expect(certificate.subjectAltName).toMatch(/^DNS:/);
      const hours = (Date.parse(certificate.validTo) - Date.parse(certificate.validFrom)) / 3_600_000;
      expect(Math.round(hours)).toBe(3650 * 24 + 1);
      expect(root.read(`${dataDir}/cluster.crt`)).toBe(old.certificate);
    });

    test.for<[string, PairOptions]>([
      ['certificate-dates', { validUntil: -DAY_MS }],
      ['certificate-dates', { validFrom: DAY_MS }],
      ['certificate-name', { name: 'IP:10.0.0.1' }],
      ['certificate-usage', { usage: 'clientAuth' }],
    ])('publishes no pair with the fault %s: %o', ([reason, options]) => {
      const root = createMember();
      expect(stageSupplied(root, createPair(options))).toMatchObject(refusedFor(reason));
      expect(root.has(`${RUN_DIR}/transfer-certificate`)).toBe(false);
    });

    test('publishes no pair with a foreign key, and none but the approved one', () => {
      const root = createMember();
      expect(stageSupplied(root, { ...other, key: old.key })).toMatchObject(refusedFor('certificate-key'));
      expect(stageSupplied(root, { ...other, key: '' })).toMatchObject(refusedFor('certificate-key'));
      expect(stageSupplied(root, { ...old, fingerprint: other.fingerprint })).toMatchObject(
        refusedFor('certificate-changed'),
      );
    });

    test('refuses without openssl', () => {
      const root = createMember();
      root.keepOnly(MEMBER_COMMANDS.map(({ name }) => name).filter((name) => name !== 'openssl'));
      expect(runStep(root, GENERATE)).toMatchObject(refusedFor('no-openssl'));
    });

    test('installs a chain, without comments, Windows line ends or a key in the certificate file', () => {
      const root = createMember();
      const chain = `${other.certificate}${old.certificate}`;
      const certificate = `subject="x"\n${chain}${other.key}`.replaceAll('\n', '\r\n');
      expect(stageSupplied(root, { ...other, certificate, key: other.key.trimEnd() })).toMatchObject({
        status: 'done',
      });
      runStep(root, replace('prepare'));
      runStep(root, replace('install'));
      expect([root.read(`${dataDir}/cluster.crt`), root.read(`${dataDir}/cluster.key`)]).toEqual([chain, other.key]);
    });

    test('installs the pair with the modes that LXD uses, and keeps the old one through repeated steps', () => {
      const root = createPreparedMember();
      expect(runPostconditionCheck(root, replace('install'))).toBe('not-done');
      expect(runStep(root, replace('install'))).toMatchObject({ status: 'done' });
      expect(runPostconditionCheck(root, replace('install'))).toBe('done');
      for (const kind of ['prepare', 'install'] as const)
        expect(runStep(root, replace(kind))).toMatchObject({ status: 'already' });
      const readPair = (dir: string) => ['crt', 'key'].map((ending) => root.read(`${dir}/cluster.${ending}`));
      expect(readPair(dataDir)).toEqual([other.certificate, other.key]);
      expect(readPair(`${RUN_DIR}/previous-certificate`)).toEqual([old.certificate, old.key]);
      const paths = [`${dataDir}/cluster.crt`, `${dataDir}/cluster.key`, `${RUN_DIR}/previous-certificate/cluster.key`];
      expect(paths.map((path) => statSync(root.at(path)).mode & 0o777)).toEqual([0o644, 0o600, 0o600]);
      expect(readdirSync(root.at(dataDir)).filter((name) => name.includes('lockstep') && name !== 'lockstep')).toEqual(
        [],
      );
    });

    test('completes an installation that was interrupted between the two files', () => {
      const root = createPreparedMember();
      root.put(`${dataDir}/cluster.key`, other.key);
      expect(runPostconditionCheck(root, replace('install'))).toBe('not-done');
      expect(runStep(root, replace('install'))).toMatchObject({ status: 'done' });
      expect(root.read(`${dataDir}/cluster.crt`)).toBe(other.certificate);
    });

    test('installs a pair on a member that has lost its own', () => {
      const root = members.serving();
      stageSupplied(root, other);
      expect(runStep(root, replace('prepare', null))).toMatchObject({ status: 'done' });
      expect(runStep(root, replace('install', null))).toMatchObject({ status: 'done' });
    });

    test('changes nothing before the old pair is kept, or after the certificate was changed by hand', () => {
      const root = createMember();
      stageSupplied(root, other);
      for (const kind of ['install', 'update'] as const)
        expect(runStep(root, replace(kind))).toMatchObject(refusedFor('certificate-not-prepared'));
      runStep(root, replace('prepare'));
      const third = createPair();
      putPair(root, `${dataDir}/cluster`, third);
      expect(runStep(root, replace('install'))).toMatchObject(refusedFor('certificate-changed'));
      expect(root.read(`${dataDir}/cluster.crt`)).toBe(third.certificate);
    });

    test('sends the pair to the API once, in a file', () => {
      const root = createPreparedMember();
      root.put('on-put', `echo ${other.fingerprint} >loaded; echo '{"type":"sync"}'`);
      expect(runPostconditionCheck(root, replace('update'))).toBe('not-done');
      expect(runStep(root, replace('update'))).toMatchObject({ status: 'done' });
      expect(runPostconditionCheck(root, replace('update'))).toBe('done');
      expect(runStep(root, replace('update'))).toMatchObject({ status: 'already' });
      expect(JSON.parse(root.read('request'))).toEqual({
        cluster_certificate: other.certificate,
        cluster_certificate_key: other.key,
      });
      expect(root.calls().filter((call) => call.includes('PUT'))).toHaveLength(1);
      expect([...root.calls(), ...root.journal()].join()).not.toContain(other.key.split('\n')[2]);
    });

    test("reports LXD's error, but not a lost response after a successful update", () => {
      const root = createPreparedMember();
      root.put('on-put', `echo '{"type":"error","error":"no route to host"}'`);
      expect(runStep(root, replace('update'))).toMatchObject({
        status: 'failed',
        values: { reason: 'certificate-update', error: 'no~route~to~host' },
      });
      root.put('on-put', `echo ${other.fingerprint} >loaded; exit 52`);
      expect(runStep(root, replace('update'))).toMatchObject({ status: 'done' });
    });

    test('reports the fingerprint and expiry only once the certificate is on disk and loaded', () => {
      const root = createPreparedMember();
      const wait = () => runStep(root, { kind: 'await-certificate', run: RUN, waitS: 1 });
      expect(wait()).toMatchObject({ status: 'failed', values: { reason: 'certificate-differs' } });
      runStep(root, replace('install'));
      expect(wait()).toMatchObject({ status: 'failed', values: { reason: 'certificate-not-loaded' } });
      root.put('loaded', other.fingerprint);
      const expires = new X509Certificate(other.certificate).validTo.replaceAll(' ', '~');
      expect(wait()).toMatchObject({ status: 'done', values: { fingerprint: other.fingerprint, expires } });
    });

    test('the probe reports a supplied pair, a certificate authority and ACME', () => {
      const root = createMember();
      expect(Object.keys(probe(root).certificates)).toEqual(['cluster', 'server']);
      const pair = createPair({ name: 'IP:10.0.0.1', usage: 'clientAuth' });
      root.put(`${SUPPLIED}.crt`, pair.certificate);
      expect(probe(root).certificates.supplied).toMatchObject({
        hasKey: false,
        certificate: { fingerprint: pair.fingerprint, hasDnsName: false, allowsServerAuth: false },
      });
      putPair(root, SUPPLIED, other);
      root.put(`${dataDir}/cluster.ca`, '');
      root.answer(
        'curl.api',
        JSON.stringify({ metadata: { api_extensions: [], config: { 'acme.domain': 'lxd.example.com' } } }),
      );
      expect(probe(root)).toMatchObject({
        api: { acmeDomain: 'lxd.example.com' },
        certificates: {
          hasAuthority: true,
          supplied: { hasKey: true, certificate: { hasDnsName: true, allowsServerAuth: true } },
        },
      });
    });
  });
});
