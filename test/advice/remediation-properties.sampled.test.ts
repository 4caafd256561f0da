/**
 * Invariants of the remediation list. What a command needs is stated here a second time, against the raw facts, so that
 * a wrong entry in the planner's table of needs fails too.
 */
import { findNextStep, type RemediationStep } from '../../src/domain/remediation/remediation-step.ts';
import { formatInstructions } from '../../src/chat/views/remediation.ts';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import type { MemberCommand } from '../../src/domain/remediation/shell-command.ts';
import type { ClusterObservation } from '../../src/domain/observation/observation.ts';
import { STRATEGIES } from '../../src/domain/common/strategy-names.ts';
import { diagnose } from '../../src/advice/triage.ts';
import { formatStepTitle } from '../../src/messages/remediation-steps.ts';
import { formatShellCommand } from '../../src/text/shell-commands.ts';
import { arbitraryObservationSpec } from '../support/observation/arbitrary-observation.ts';
import { faultyObservationSpec } from '../support/observation/faulty-observation.ts';
import { propertyRuns } from '../support/runner/sampling.ts';
import { buildObservation } from '../support/observation/observation.ts';
import { listBlockers } from '../../src/advice/shared/offer-operations.ts';
import { buildStatusContext } from '../support/decisions/by-hand.ts';
import { withLastingProblems } from '../support/decisions/problem-record.ts';
import { planAndFormat } from '../support/decisions/planning.ts';
import { realisticObservationSpec } from '../support/observation/realistic-observation.ts';
import { RELEASES } from '../support/observation/releases.ts';
import type { Triage } from '../../src/domain/remediation/triage.ts';
import { SNAP_LXD } from '../../src/domain/observation/packaging.ts';

const runs = { numRuns: propertyRuns(300) };
const anySpec = fc.oneof(
  arbitraryObservationSpec,
  realisticObservationSpec,
  faultyObservationSpec,
  faultyObservationSpec,
);

function forAnySnapshot(check: (triage: Triage, observation: ClusterObservation) => void): void {
  fc.assert(
    fc.property(anySpec, (spec) => {
      const observation = buildObservation(spec);
      check(diagnose(observation, RELEASES), observation);
    }),
    runs,
  );
}

/** Lists the reasons why a command would fail or do harm in this snapshot. */
function listObstacles({ member, run }: MemberCommand, triage: Triage, observation: ClusterObservation): string[] {
  if (member === null || run.of === 'inspect') return [];
  const facts = observation.members.find((one) => one.member === member)?.facts ?? null;
  if (facts === null) return ['no SSH'];
  const isSnapdBusy = (facts.changes ?? []).some(({ status }) => status === 'Doing');
  const isDiskFull = facts.disk !== null && facts.disk.freeBytes < facts.disk.databaseBytes;
  const hasLeader = triage.rows?.source === 'live';
  const isReady = facts.ready === 'ready';
  const online = triage.members.filter((one) => one.phase === 'serving' && one.member !== member);
  const starts = ['start', 'reload', 'kill', 'refresh'].includes(run.of);
  const obstacles = {
    'full disk': starts && isDiskFull,
    'patch file': starts && typeof facts.leftovers?.patchGlobal === 'string',
    'busy snapd':
      ['refresh', 'hold-refreshes', 'switch-channel', 'rewrite-units', 'fence'].includes(run.of) && isSnapdBusy,
    'daemon not ready': ['restore', 'sql'].includes(run.of) && !isReady,
    'reload deferred': run.of === 'reload' && facts.ready === 'not-ready',
    'no leader': ['restore', 'sql', 'discard-database'].includes(run.of) && !hasLeader,
    'no majority': run.of === 'discard-database' && online.length < 2,
  };
  return Object.entries(obstacles).flatMap(([name, applies]) => (applies ? [`${run.of} on ${member}: ${name}`] : []));
}

function listDiscards({ member, run }: MemberCommand): readonly MemberCommand[] {
  return (run.commands ?? []).filter(({ of }) => of === 'discard-database').map((one) => ({ member, run: one }));
}

function summarize({ action, members }: RemediationStep): string {
  return `${action} ${members.join()}`;
}

test('the first step is ready, and no command of a ready step has an unmet need', () => {
  forAnySnapshot((triage, observation) => {
    expect(triage.remediation[0]?.isReady ?? true).toBe(true);
    const ready = triage.remediation.filter(({ isReady }) => isReady);
    expect(ready.flatMap(({ needs }) => needs).filter(({ isMet }) => !isMet)).toEqual([]);
    // A repair by hand has passed its procedure's guards, and its own commands establish what the later ones need.
    const commands = ready.flatMap((step) =>
      step.byHand?.some((part) => part.commands.some(({ run }) => run.of === 'expiring'))
        ? step.commands.flatMap(listDiscards)
        : step.commands,
    );
    expect(commands.flatMap((command) => listObstacles(command, triage, observation))).toEqual([]);
  });
});

test('no ready step stops a daemon that restart would refuse to stop', () => {
  forAnySnapshot((_, probed) => {
    const observation = withLastingProblems(probed);
    const restarts = diagnose(observation, RELEASES).remediation.filter(
      ({ isReady, action, commands }) =>
        isReady && ['reload-daemon', 'restart-daemon'].includes(action) && commands.length > 0,
    );
    const members = [...new Set(restarts.flatMap((step) => step.members))];
    if (members.length === 0) return;
    const reasons = listBlockers(buildStatusContext(observation, RELEASES), { name: 'restart', members, options: {} });
    expect(reasons.filter(({ code }) => code === 'not-ok-to-stop' || code === 'quorum-lost')).toEqual([]);
  });
});

test('a warning or critical finding always leads to a required step, and optional steps come last', () => {
  forAnySnapshot(({ findings, remediation }) => {
    if (findings.some(({ severity }) => severity !== 'info')) expect(remediation[0]?.isOptional).toBe(false);
    const optional = remediation.map(({ isOptional }) => Number(isOptional));
    expect(optional).toEqual(optional.toSorted((a, b) => a - b));
  });
});

test('a recovery is ready exactly if the planner accepts it', () => {
  forAnySnapshot(({ remediation }, observation) => {
    for (const { lockstep, isReady } of remediation.filter(({ action }) => action === 'recover')) {
      const strategy = STRATEGIES.find((one) => one === lockstep.command.options['strategy']) ?? null;
      expect(planAndFormat(observation, { strategy }).kind).toBe(isReady ? 'plan' : 'refusal');
    }
  });
});

test.each([null, 'upgrade'] as const)(
  'status and a refused request (strategy %s) name the same first step',
  (strategy) => {
    forAnySnapshot(({ remediation }, observation) => {
      const [first] = remediation;
      const { raw } = planAndFormat(observation, { strategy });
      if (raw.kind !== 'refusal' || first === undefined || first.isOptional) return;
      if (raw.reasons.every(({ code }) => code === 'not-staged')) return;
      expect(raw.remediation.map(summarize)).toEqual(remediation.map(summarize));
      if (first.action === 'recover') expect(raw.next.lockstep.command.name).toBe('recover');
      else expect(formatInstructions(raw.next, SNAP_LXD)).toBe(formatInstructions(first, SNAP_LXD));
    });
  },
);

test('the next step of a finding is always one that is ready', () => {
  forAnySnapshot(({ findings, remediation }) => {
    expect(findings.filter((finding) => findNextStep(remediation, finding)?.isReady === false)).toEqual([]);
  });
});

test('no sentence of a step has a shell command or a Lockstep command in it', () => {
  forAnySnapshot(({ remediation }) => {
    const parts = remediation.flatMap((step) => [step, ...(step.byHand ?? []), ...(step.choices ?? [])]);
    const commandLike = /\bsudo [a-z]|\b(?:systemctl|journalctl|apt-get|lxc|lxd) [a-z-]+|\/lxd |\b[a-z-]+ prod\b/;
    expect(parts.map(({ text }) => text).filter((text) => commandLike.test(text.replaceAll(/\S*\/\S+/g, '')))).toEqual(
      [],
    );
  });
});

test('titles and commands are complete', () => {
  forAnySnapshot(({ remediation }) => {
    for (const step of remediation) {
      const texts = [
        formatStepTitle(step, SNAP_LXD),
        step.text,
        ...step.commands.map(({ run }) => formatShellCommand(run, SNAP_LXD)),
      ];
      expect(texts.join(' ')).not.toMatch(/undefined|NaN|(?<!\/dev\/)null|(?<!status=)\bnone\b|\n|=N\b/);
      expect(
        step.isManual || step.action === 'wait' || step.lockstep.role === 'performs' || step.commands.length > 0,
      ).toBe(true);
    }
  });
});
