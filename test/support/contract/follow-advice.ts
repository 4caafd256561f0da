/**
 * The contract for advice: an operator who runs `status`, does exactly what it says and repeats that has a healthy
 * cluster within three rounds, and no advised command fails. The caller supplies a real or a simulated cluster.
 */
import { expect } from 'vitest';
import type { RemediationAction } from '../../../src/domain/remediation/remediation-actions.ts';
import type { RemediationStepData, StatusData } from '../../../src/json/data.ts';

export const FAULTS = [
  'removed member that returns',
  'evacuated member that is stopped',
  'missing pool directory',
  'wrong certificate',
  'damaged raft segment',
  'full disk',
  'firewall',
  'lost address',
  'stopped daemon',
  'frozen daemon',
] as const;
export type Fault = (typeof FAULTS)[number];

/** Work that no command can do for the operator. It is done only if a step names this action and this member. */
export interface ManualRepair {
  readonly action: RemediationAction;
  readonly member: string;
  perform(): void | Promise<void>;
}

export interface CommandResult {
  readonly code: number | null;
  readonly output: string;
}

type Status = Pick<StatusData, 'findings' | 'remediation'>;

export interface AdvisedCluster {
  readonly repairs: readonly ManualRepair[];
  status(): Promise<Status>;
  /** Runs a line in `sh` on a member or, for null, on the operator's workstation. */
  run(member: string | null, command: string): Promise<CommandResult>;
  /** Types a Lockstep command and has its plan approved. */
  type(line: string): Promise<CommandResult>;
  /** Gives LXD the time that it needs to react, as an operator would. */
  settle(): Promise<void>;
}

/** What the operator uses if a step offers both a Lockstep command and shell commands. */
export type Preference = 'lockstep' | 'shell';

const MAX_ROUNDS = 3;

/** Returns the steps that were done in each round, as `ACTION MEMBER…`. */
export async function followAdvice(
  cluster: AdvisedCluster,
  preference: Preference,
): Promise<readonly (readonly string[])[]> {
  const rounds: (readonly string[])[] = [];
  const transcript: string[] = [];
  for (;;) {
    const status = await cluster.status();
    transcript.push(formatStatus(status));
    const required = status.remediation.filter(({ optional }) => !optional);
    if (required.length === 0 && status.findings.some(({ kind }) => kind === 'in-step')) return rounds;
    expect(rounds.length, `not healthy after ${MAX_ROUNDS} rounds\n${transcript.join('\n')}`).toBeLessThan(MAX_ROUNDS);
    // An evacuation may be intended, so the step that ends it is optional.
    const steps = (required.length > 0 ? required : status.remediation).filter(({ ready }) => ready);
    expect(steps, `not healthy, but no step to do\n${transcript.join('\n')}`).not.toEqual([]);
    for (const step of steps) {
      const usesShell = preference === 'shell' && step.commands.length > 0;
      await followStep(cluster, usesShell ? { ...step, lockstep: null } : step, transcript.join('\n'));
    }
    rounds.push(steps.map(formatStep));
    await cluster.settle();
  }
}

async function followStep(cluster: AdvisedCluster, step: RemediationStepData, transcript: string): Promise<void> {
  const repairs = cluster.repairs.filter(
    ({ action, member }) => action === step.action && step.members.includes(member),
  );
  if (step.manual && step.lockstep === null) {
    expect(repairs.length, `${formatStep(step)} names no injected fault\n${transcript}`).toBeGreaterThan(0);
  }
  const expectSuccess = (line: string, { code, output }: CommandResult): void =>
    expect(code, `${line} failed: ${output}\n${transcript}`).toBe(0);
  if (step.lockstep !== null) {
    expectSuccess(step.lockstep, await cluster.type(step.lockstep));
    return;
  }
  for (const { member, command } of step.commands) {
    const result = await cluster.run(member, command);
    // A wait changes nothing. It times out if the first fault hid a second one, which the next round then shows.
    if (!/^sudo [\w/ ]+ waitready --timeout \d+$/.test(command)) expectSuccess(command, result);
  }
  if (step.manual) for (const repair of repairs) await repair.perform();
}

function formatStep({ action, members }: RemediationStepData): string {
  return [action, ...members].join(' ');
}

function formatStatus({ findings, remediation }: Status): string {
  return [
    'status:',
    ...findings.map(({ kind, members, title }) => `  [${[kind, ...members].join(' ')}] ${title}`),
    ...remediation.map((step) => `  ${step.ready ? 'now' : 'then'}: ${formatStep(step)}`),
  ].join('\n');
}
