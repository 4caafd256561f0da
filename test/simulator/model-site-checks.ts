/** A site's own checks on the simulator's model, and the stand-in for the step that calls them. */
import {
  SITE_CHECK_NAMES,
  type SiteCheck,
  type SiteCheckName,
} from '../../src/domain/observation/maintenance-facts.ts';
import { shellQuote } from '../../src/simulator/host/shell-quote.ts';
import type { SimulatedMember } from '../../src/simulator/model/types.ts';
import { getPaths, recordImpact, type World } from '../../src/simulator/model/world.ts';
import { evaluateShell } from '../support/member/probe.ts';
import { type Answer, type Call, POLL_WAIT_S, stillPending } from './model-call.ts';

export interface CheckBehavior {
  readonly state?: SiteCheck['state'];
  readonly exitCode?: number;
  readonly output?: string;
  readonly durationS?: number;
  readonly failsOnce?: boolean;
}

const TIMED_OUT = 124;
const BEFORE_STOP_VALID_MS = 300_000;
const getPath = (name: string): string => `etc/lockstep/checks/${name}`;

/** By default, the check succeeds after a second. Each call is an impact `site-check NAME INSTANCE…`. */
export function installSiteCheck(
  world: World,
  member: SimulatedMember,
  name: SiteCheckName,
  behavior: CheckBehavior = {},
): void {
  const check = { state: 'ready', exitCode: 0, output: '', durationS: 1, failsOnce: false, ...behavior };
  world.disk(member).write(getPath(name), JSON.stringify(check));
}

function readCheck(world: World, member: SimulatedMember, name: string): Required<CheckBehavior> | null {
  return JSON.parse(world.disk(member).read(getPath(name)) ?? 'null');
}

export function listSiteChecks(world: World, member: SimulatedMember): readonly SiteCheck[] {
  return SITE_CHECK_NAMES.flatMap((name) => {
    const check = readCheck(world, member, name);
    return check === null ? [] : [{ name, state: check.state }];
  });
}

function getStatusPath(member: SimulatedMember, run: string, name: string): string {
  return `${getPaths(member).common}/lockstep/${run}/${name}.status`;
}

/** Returns the run's last call of the check, with the exit code that it has or will have. */
export function readLastCall(world: World, member: SimulatedMember, run: string, name: string) {
  const call = JSON.parse(world.disk(member).read(getStatusPath(member, run, name)) ?? 'null');
  if (call === null) return null;
  const isInterrupted = member.poweredOffAt >= call.startedAt && member.poweredOffAt < call.endsAt;
  return isInterrupted ? { ...call, exitCode: null } : { ...call, isRunning: world.state.now < call.endsAt };
}

/** Mirrors `is_outdated_permission`. */
export function isOutdated({ state }: World, name: string, { exitCode, endsAt }): boolean {
  return name === 'before-stop' && exitCode === 0 && state.now - endsAt > BEFORE_STOP_VALID_MS;
}

const readAttempt = ({ world, member, args }: Call) => readLastCall(world, member, args.run, args.name);

function startCheck(call: Call): string | undefined {
  const { world, member, disk, args } = call;
  const check = readCheck(world, member, args.name);
  if (member.faults.freeBytes === 0) return 'failed reason=write';
  if (check?.state !== 'ready') return 'refused reason=site-check-unusable';
  if (member.daemon?.phase !== 'serving') return 'refused reason=not-serving';
  const running = member.instances.filter(({ pid }) => pid !== null).map(({ name }) => `default/${name}`);
  recordImpact(world, member, ['site-check', args.name, ...running].join(' '));
  const [startedAt, limitS] = [world.state.now, Number(args.limit)];
  const endsAt = startedAt + Math.min(check.durationS, limitS) * 1000;
  const ownExitCode = check.failsOnce ? 1 : check.exitCode;
  const exitCode = check.durationS > limitS ? TIMED_OUT : ownExitCode;
  disk.write(getPath(args.name), JSON.stringify({ ...check, failsOnce: false }));
  disk.write(
    getStatusPath(member, args.run, args.name),
    JSON.stringify({ startedAt, endsAt, exitCode, output: check.output }),
  );
  return undefined;
}

function formatFailure(exitCode: number | null): string {
  if (exitCode === null) return 'reason=site-check-interrupted';
  return exitCode === TIMED_OUT ? 'reason=site-check-timeout' : `reason=site-check-failed exit=${exitCode}`;
}

export async function callSiteCheck(call: Call): Promise<Answer> {
  const last = readAttempt(call);
  if (call.args.mode === 'check' && (last === null || isOutdated(call.world, call.args.name, last))) return 'not-done';
  const mustStart = call.args.mode !== 'check' && last?.isRunning !== true;
  const refusal = mustStart ? startCheck(call) : undefined;
  if (refusal !== undefined) return refusal;
  if (!(await call.until(() => !readAttempt(call).isRunning, POLL_WAIT_S)))
    return stillPending(call, 'site-check-running');
  const { exitCode, output } = readAttempt(call);
  if (exitCode === 0) return { outcome: 'done', output };
  const error = evaluateShell(
    'site-check',
    `print_error_values ${shellQuote(output.split('\n').slice(-4).join('\n'))}`,
  );
  return { outcome: `failed ${formatFailure(exitCode)} ${error}`, output };
}
