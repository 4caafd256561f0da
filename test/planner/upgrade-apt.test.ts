/** Tests what `upgrade` plans on Debian's packages, and how a version is chosen. The lab runs these plans. */
import { describe, expect, test } from 'vitest';
import { findPackageVersion } from '../../src/app/upgrade/choose-package.ts';
import type { PackagingId } from '../../src/domain/observation/observation.ts';
import { isOlderRelease } from '../../src/domain/observation/release.ts';
import { findAccessProblems } from '../../src/domain/policy/member-access.ts';
import { expectedDowntime } from '../../src/domain/run/downtime.ts';
import { parseChannels } from '../../src/lxd/parse/channels.ts';
import { compilePlan } from '../../src/lxd/compile.ts';
import { planRecovery } from '../../src/planner/index.ts';
import { listRefusalCodes } from '../../src/planner/planner-result.ts';
import { diagnose } from '../../src/advice/triage.ts';
import { getMessages } from '../../src/procedures/index.ts';
import { aCluster } from '../support/observation/cluster.ts';
import { buildObservation, threeMemberSpecs } from '../support/observation/observation.ts';
import { aPlanInput, requirePlan } from '../support/decisions/planning.ts';
import { RELEASES } from '../support/observation/releases.ts';
import { repackage } from '../support/observation/repackage.ts';
import { stagedMemberSpec } from '../support/observation/staged.ts';

const [OLD, NEW] = ['6.0.4-2', '7.0.2-4~bpo13+1'];

interface State {
  readonly packaging?: PackagingId;
  /** How the staged binary differs from the installed one. */
  readonly schema?: number;
  readonly extensions?: number;
  readonly offersInstalled?: boolean;
  readonly packages?: Readonly<Record<string, { readonly version: string; readonly isConfigured: boolean }>>;
}

function observe({
  packaging = 'deb-incus',
  schema = 0,
  extensions = 0,
  offersInstalled = false,
  packages = {},
}: State) {
  const observation = repackage(buildObservation({ members: threeMemberSpecs({}) }), packaging);
  const apt = { packages: 4, offersInstalled };
  const { staged } = stagedMemberSpec('5.21.3', { revision: NEW, version: NEW, localBuckets: null, apt }).facts;
  const members = observation.members.map(({ facts, ...one }) => {
    const [installed] = facts.binaries;
    const next = {
      ...installed,
      revision: '1',
      path: '/staged',
      schema: installed.schema + schema,
      extensions: installed.extensions + extensions,
    };
    const own = { ...facts.package, version: OLD, ...packages[one.member] };
    return { ...one, facts: { ...facts, staged, package: own, binaries: [installed, next] } };
  });
  return { ...observation, members };
}

function plan(state: State) {
  return planRecovery(aPlanInput(observe(state), { strategy: 'upgrade', to: NEW }));
}

function describePlan(state: State) {
  const planned = requirePlan(plan(state));
  return getMessages({ name: 'upgrade' }).describe(planned, null);
}

test('a schema change dumps the database first, and installs one exact version member by member', () => {
  const planned = requirePlan(plan({ schema: 4, extensions: 50 }));
  const kinds = planned.stages.map(({ steps }) => `${steps[0].call.kind} ${steps.length}`);
  expect(kinds.slice(0, 5)).toEqual([
    'back-up 3',
    'dump-database 1',
    'check-staged 3',
    'record-instances 3',
    'prepare-upgrade 3',
  ]);
  expect(kinds.filter((kind) => kind.startsWith('install'))).toEqual(Array(3).fill('install-staged 1'));
  expect(JSON.stringify(compilePlan(planned))).toContain('install-staged revision=7.0.2-4%bpo13+1 ');
  expect(expectedDowntime(planned)).toBe('restart');
});

test.for([
  [{ schema: 4, offersInstalled: true }, /schema changes/, /only until the last member/],
  [{ schema: 4 }, /schema changes/, /^None/],
  [{ offersInstalled: true }, /schema does not change/, /still offers/],
  [{}, /schema does not change/, /^None/],
] as const)(
  'the card for %o says whether the schema changes and whether there is a way back',
  ([state, action, rollback]) => {
    expect(describePlan(state)).toMatchObject({
      action: expect.stringMatching(action),
      rollback: expect.stringMatching(rollback),
    });
  },
);

test('the card promises no dump if the plan has none', () => {
  const planned = requirePlan(plan({ schema: 4 }));
  const stages = planned.stages.filter(({ steps }) => steps[0].call.kind !== 'dump-database');
  expect(getMessages({ name: 'upgrade' }).describe({ ...planned, stages }, null).action).toContain('no dump');
});

test('only LXD compares API extension counts', () => {
  expect(expectedDowntime(requirePlan(plan({ extensions: 9 })))).toBe('none');
  expect(expectedDowntime(requirePlan(plan({ extensions: 9, packaging: 'deb-lxd' })))).toBe('restart');
  expect(plan({ extensions: -9 }).kind).toBe('plan');
  expect(listRefusalCodes(plan({ extensions: -9, packaging: 'deb-lxd' }))).toEqual(['unknown-version']);
});

test('an expired cluster certificate is accepted only if both versions ignore the expiry', () => {
  const planExpired = (installed: string, target: string) => {
    const observation = observe({});
    const notAfter = observation.endedAt - 60_000;
    for (const { facts } of observation.members) {
      facts.api = { ...facts.api, version: installed };
      facts.package = { ...facts.package, version: `${installed}-1` };
      facts.certificates = { ...facts.certificates, cluster: { notBefore: 0, notAfter } };
      facts.staged = { ...facts.staged, revision: target, version: target, certificateUntil: notAfter };
    }
    return planRecovery(aPlanInput(observation, { strategy: 'upgrade', to: target }));
  };
  expect(planExpired('6.0.6', NEW).kind).toBe('plan');
  expect(listRefusalCodes(planExpired('6.0.6', '6.16-1'))).toContain('certificate-expired');
  expect(listRefusalCodes(planExpired('6.0.5', NEW))).toContain('certificate-expired');
});

test('an older schema is refused', () => {
  expect(listRefusalCodes(plan({ schema: -1 }))).toEqual(['schema-newer']);
});

test('the group snap does not allow installing packages', () => {
  const observation = observe({});
  const program = { uid: 0, isCurrent: true, groups: ['snap'] };
  const members = observation.members.map((one) => ({ ...one, facts: { ...one.facts, program } }));
  const cluster = { ...aCluster(), ssh: { access: 'restricted' } };
  const steps = requirePlan(plan({})).stages.flatMap((stage) => stage.steps);
  expect(findAccessProblems(cluster, { ...observation, members }, steps)).toMatchObject([{ groups: ['packages'] }]);
});

describe('a half-configured package', () => {
  const done = { version: NEW, isConfigured: true };
  const packages = { m1: done, m2: { version: NEW, isConfigured: false }, m3: done };

  test('is a finding, for which status offers the upgrade', () => {
    expect(diagnose(observe({ packages }), RELEASES)).toMatchObject({
      findings: [{ kind: 'package-upgrade-unfinished', severity: 'warning', members: ['m2'] }],
      remediation: [{ lockstep: { role: 'performs', command: { name: 'upgrade', options: { to: NEW } } } }],
    });
  });

  test('is installed again, on that member only', () => {
    const steps = requirePlan(plan({ packages })).stages.flatMap((stage) => stage.steps);
    expect(steps.filter(({ call }) => call.kind === 'install-staged')).toMatchObject([{ member: 'm2' }]);
    expect(listRefusalCodes(plan({ packages: { ...packages, m2: done } }))).toEqual(['in-step']);
  });
});

const POLICY = `incus-base:
  Installed: 6.0.4-2
  Candidate: 6.0.4-2+deb13u1
  Version table:
     1:6.10-debian13-2025 -1
        500 https://example.org/stable trixie/main amd64 Packages
     7.0.2-4~bpo13+1 100
        100 http://example.org/debian trixie-backports/main amd64 Packages
     6.0.4-2+deb13u1 500
        500 http://example.org/debian trixie/main amd64 Packages
 *** 6.0.4-2 100
        100 /var/lib/dpkg/status
`;

test.for([
  [null, '6.0.4-2+deb13u1'],
  ['7.0', NEW],
  ['6.10', '1:6.10-debian13-2025'],
  ['6.0', '6.0.4-2+deb13u1'],
  ['6.0.4-2', '6.0.4-2'],
  ['6.1', null],
] as const)('--to %s selects %s', ([to, expected]) => {
  const listed = parseChannels(new Map([['channels', { code: 0, bytes: Buffer.from(POLICY) }]]));
  expect(findPackageVersion(listed.value, to)).toBe(expected);
});

test('a series is not older than its own releases', () => {
  expect(isOlderRelease('7.0', ['6.0.4-2', '7.0.2-4~bpo13+1'])).toBe(false);
  expect(isOlderRelease('1:7.0.1-debian13-202611020202', ['1:7.0.2-debian13-202612030303'])).toBe(true);
  expect(isOlderRelease('7.0.1', ['6.0.4-2', '7.0.2-4~bpo13+1'])).toBe(true);
});
