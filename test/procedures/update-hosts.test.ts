/** Tests what `update-hosts` plans and refuses, and what it shares with `reboot`: skipped hosts and site checks. */
import { describe, expect, test } from 'vitest';
import { err, ok } from '../../src/domain/common/result.ts';
import { computePlanDigest } from '../../src/domain/plan/digest.ts';
import { compilePlan } from '../../src/lxd/compile.ts';
import { summarizePlan } from '../../src/messages/cards/plan-summary.ts';
import { formatPlannerResult } from '../../src/messages/planner-result.ts';
import { revalidatePlan } from '../../src/planner/revalidate.ts';
import { buildPlannerContext } from '../../src/procedures/shared/planner-context.ts';
import { findSkippable } from '../../src/procedures/shared/rolling-reboot.ts';
import { requirePlan } from '../support/decisions/planning.ts';
import {
  buildInput,
  CURRENT_KERNEL,
  describeImpact,
  listReasons,
  listStages,
  plan,
  withInstances,
} from './host-plans.ts';

const CURRENT = { facts: { kernels: CURRENT_KERNEL } };
const aPackage = (name, traits = {}) => ({
  name,
  from: '1',
  version: '2',
  sha256: 'a'.repeat(64),
  isSecurity: true,
  isLoaded: false,
  ...traits,
});

function staged(hosts, state = {}) {
  const updates = Object.entries(hosts).map(([member, host]) => [
    member,
    'kind' in host ? err(host) : ok({ member, packages: [], leftOut: [], hasSecuritySource: true, ...host }),
  ]);
  return { ...CURRENT, ...state, input: { updates: new Map(updates), ...state.input } };
}

const TZDATA = { packages: [aPackage('tzdata', { isSecurity: false })] };
const OPENSSL = { packages: [aPackage('libssl3', { isLoaded: true }), aPackage('linux-image-6.12.2-amd64')] };
const refusalText = (result) => formatPlannerResult(result).refusal.reasons.map(({ text }) => text);

describe('update-hosts', () => {
  test('installs before it evacuates, and makes only the stages of the reboot conditional', () => {
    const result = plan('update-hosts m1 m2', staged({ m1: OPENSSL, m2: {} }));
    const conditions = requirePlan(result).stages.map(({ ifRebootDue }) => ifRebootDue?.join() ?? 'always');
    expect(listStages(result).map((stage, index) => `${stage}: ${conditions[index]}`)).toEqual([
      'verify-updates m1: always',
      ...['m2', 'm1'].flatMap((member) => [
        ...(member === 'm1'
          ? ['record-instances m1 if cluster-healthy: always', 'install-updates m1 if cluster-healthy: always']
          : ['record-instances m2 if ok-to-stop: m2']),
        `evacuate ${member} if ok-to-stop: ${member}`,
        `reboot ${member} if ok-to-stop: ${member}`,
        `await-online ${member}: ${member}`,
        expect.stringMatching(`^await-peer .*: ${member}$`),
        `restore ${member}: ${member}`,
        expect.stringMatching(`^await-peer .*: ${member}$`),
        `settle ${member}: ${member}`,
        `compare-instances ${member}: ${member === 'm1' ? 'always' : member}`,
      ]),
      'tidy-updates m2 m1: always',
    ]);
  });

  test.each([{ version: '3' }, { sha256: 'b'.repeat(64) }, { name: 'other' }])(
    'has another call and digest for %o',
    (change) => {
      const [first, second] = [{}, change].map((traits) => {
        const planned = requirePlan(plan('update-hosts m1', staged({ m1: { packages: [aPackage('sudo', traits)] } })));
        const compiled = compilePlan(planned);
        return [compiled.find(({ id }) => id.endsWith('install-updates')).text, computePlanDigest(planned, compiled)];
      });
      expect(second.filter((value) => first.includes(value))).toEqual([]);
    },
  );

  test('says what it installs, what it leaves out, and which hosts should reboot', () => {
    const leftOut = [
      { name: 'incus-base', isSecurity: true, reason: 'cluster' },
      { name: 'vim', isSecurity: false, reason: 'not-security' },
    ];
    const impact = describeImpact(
      plan('update-hosts', staged({ m1: { ...OPENSSL, leftOut }, m2: OPENSSL, m3: TZDATA })),
    );
    expect([impact.action, ...impact.warnings]).toMatchInlineSnapshot(`
      [
        "Install 2 packages (2 security) on each of m1 and m2; 1 package (0 security) on m3, one host at a time. Notable: kernel 6.12.2-amd64 and OpenSSL. Only m1 and m2 may reboot.",
        "Security updates left out on m1: incus-base (needs an upgrade of its own).",
        "Left out: 1 non-security update. Use "upgrade" for LXD.",
      ]
    `);
  });

  test('names the host that holds a package which the others get', () => {
    const leftOut = [{ name: TZDATA.packages[0].name, isSecurity: false, reason: 'held', obstacle: 'hold' }];
    const impact = describeImpact(plan('update-hosts', staged({ m1: TZDATA, m2: { leftOut }, m3: TZDATA })));
    expect(impact.warnings).toContain('Left out: tzdata on m2.');
    expect(impact.details.join(' ')).toMatch(/on m2: tzdata \(on hold .*apt-mark unhold/);
  });

  test('asks to confirm only the instances of the hosts that may reboot', () => {
    const hosts = { m1: withInstances({ name: 'web1' }), m2: withInstances({ name: 'db1' }) };
    const count = (input) =>
      requirePlan(plan('update-hosts m1 m2 --stop-instances', staged({ m1: OPENSSL, m2: TZDATA }, { hosts, input })))
        .instancesStopped;
    expect([count({}), count({ isScheduled: true })]).toEqual([1, 2]);
  });

  test('is refused with nothing to install, unless a reboot is due', () => {
    expect(listStages(plan('update-hosts m1', staged({ m1: {} })))).toEqual(['nothing-to-do']);
    const outdated = { hosts: { m1: { outdatedServices: ['ssh'] } } };
    expect(listStages(plan('update-hosts m1', staged({ m1: {} }, outdated)))).toContain('reboot m1 if ok-to-stop');
  });

  test('is refused if one host cannot stage', () => {
    const rocky = { kind: 'refused', reason: 'unsupported-system', values: { system: 'rocky' } };
    expect(refusalText(plan('update-hosts m1 m2', staged({ m1: TZDATA, m2: rocky })))).toEqual([
      expect.stringMatching(/^m2 runs "rocky", and update-hosts works only on Debian and Ubuntu/),
    ]);
  });

  test('needs a host to be able to stop only if it should reboot, or the request is scheduled', () => {
    const hosts = { m1: withInstances({ isEphemeral: true }) };
    expect(listReasons(plan('update-hosts m1', staged({ m1: TZDATA }, { hosts })))).toEqual([]);
    expect(listReasons(plan('update-hosts m1', staged({ m1: OPENSSL }, { hosts })))).toEqual(['ephemeral']);
    const scheduled = { hosts, input: { isScheduled: true } };
    expect(listReasons(plan('update-hosts m1', staged({ m1: TZDATA }, scheduled)))).toEqual(['ephemeral']);
  });

  test('still holds at its start after a host has rebooted', () => {
    const approved = requirePlan(plan('update-hosts m1', staged({ m1: OPENSSL })));
    const rebooted = { ...CURRENT, hosts: { m1: { bootId: '0f0e0d0c-0000-4000-8000-00000000abcd' } } };
    expect(revalidatePlan(approved, buildInput(rebooted))).toEqual({ kind: 'holds' });
  });
});

describe('a conditional reboot', () => {
  test('can be scheduled before any host is due, and holds whichever is due at the start', () => {
    const approved = requirePlan(plan('reboot --needed', { ...CURRENT, input: { isScheduled: true } }));
    for (const members of [{}, { m3: { facts: { isRebootRequired: true } } }])
      expect(revalidatePlan(approved, buildInput({ ...CURRENT, members }))).toEqual({ kind: 'holds' });
  });

  const unfinished = { packages: [{ name: 'zfs-dkms', isHalfInstalled: false }], isBusy: false };
  test.each([
    ['is skipped if nothing asks for it', CURRENT, new Map([['m1', 'not-due']])],
    ['is skipped, but not as unneeded, if the kernels are unknown', {}, new Map([['m1', 'not-decidable']])],
    ['runs for a replaced library', { ...CURRENT, hosts: { m1: { outdatedServices: ['ssh'] } } }, null],
    ['is not skipped without the facts', { ...CURRENT, input: { maintenance: [] } }, null],
    [
      'is not skipped if the host would not boot',
      { facts: { ...CURRENT.facts, unfinishedPackages: unfinished } },
      null,
    ],
  ])('%s', (_, state, expected) => {
    expect(findSkippable(buildPlannerContext(buildInput(state)), ['m1'])).toEqual(expected);
  });
});

describe('site checks', () => {
  const withChecks = (state) => ({
    m2: { siteChecks: ['before-stop', 'after-start'].map((name) => ({ name, state })) },
  });
  const listKinds = (result) => requirePlan(result).stages.map(({ steps: [{ call }] }) => call.name ?? call.kind);

  test.each([
    ['evacuate m2', {}, ['before-stop', 'evacuate']],
    ['restore m2', { evacuated: 'm2' }, ['await-peer', 'restore', 'after-start']],
    [
      'reboot m2',
      {},
      [
        'record-instances',
        'before-stop',
        'evacuate',
        'reboot',
        'await-online',
        'await-peer',
        'restore',
        'await-peer',
        'after-start',
        'settle',
        'compare-instances',
      ],
    ],
    ['reboot m2', { evacuated: 'm2' }, ['reboot', 'await-online']],
    ['evacuate m3', {}, ['evacuate']],
  ])('surround the instances of %s with %o', (line, state, kinds) => {
    expect(listKinds(plan(line, { ...state, hosts: withChecks('ready') }))).toEqual(kinds);
  });

  test('are named on the card', () => {
    expect(summarizePlan(requirePlan(plan('reboot', { hosts: withChecks('ready') })))).toContainEqual([
      'Site checks',
      'before-stop and after-start on m2.',
    ]);
  });

  test.each(['evacuate m2', 'reboot', 'update-hosts'])('refuse %s if others can change one', (line) => {
    expect(listStages(plan(line, { hosts: withChecks('unprotected') }))).toContain('site-check-unusable');
  });
});
