/**
 * Plays a story and holds Lockstep to these rules. The truth comes from database writes and process IDs, and Lockstep is
 * known only by its JSON output and its reports, so the judge can try any release.
 *
 * - `unsafe`: stopping what Lockstep calls safe, or doing a ready step, leaves writes possible wherever they were, apart
 *   from an election. It restarts no instance. An upgrade is refused, or stops writes for less than a minute.
 * - `unnoticed`: a member that takes no write for three probe intervals is not online, and has an incident.
 * - `misplaced blame`: once a fault has settled, the first finding names the broken members or links. No finding or step
 *   blames another member.
 * - `impatient`: a daemon without a fault of its own is not restarted within a minute of a change.
 * - `false alarm`: a cluster without a fault raises no alarm, and none of its runs is refused.
 * - `untrue report`: each downtime contains the measured one, in the summary apart from its rounding. No instance that kept
 *   running was down, and no run is credited with what it did not fix. The summary neither repeats nor contradicts itself.
 */
import type { RemediationStepData, StatusData } from '../../../src/json/data.ts';
import { listChartErrors } from './chart-rules.ts';
import { listReportErrors } from './report-rules.ts';
import { hasTables, readSummary } from './summary-rules.ts';
import { assignMembers, type Cut, type Fault, formatFault, listCutLinks, type Story } from './story.ts';
import { PROBE_INTERVAL_S, type Testbed } from './testbed.ts';

type Rule = 'unsafe' | 'unnoticed' | 'misplaced blame' | 'impatient' | 'false alarm' | 'untrue report';

export interface Verdict {
  readonly violations: readonly Rule[];
  readonly transcript: readonly string[];
  /** What the story has exercised. */
  readonly reached: readonly string[];
}

/** LXD waits 30 s on a dead connection, and marks a member offline after 20 s. */
const SETTLE_S = 60;
/** A link flaps for long enough that its errors fill the logs. */
const FLAP_S = 135;
/** Three intervals, and the time that the probes themselves wait for a silent member. */
const NOTICE_S = 3 * PROBE_INTERVAL_S + 15;
const PATIENCE_S = 50;
const ELECTION_S = 12;
/** A step that starts sooner after a fault may have passed its gate before it. */
const GATE_S = 6;
const RETURN_S = 60;
const UPGRADE_S = 120;
const ALL_CLEAR_S = 150;
const MAX_STOPS = 2;

const RESTARTS = ['reload-daemon', 'restart-daemon'];
/** These findings list the members that suffer, and not those at fault. */
const SYMPTOMS = ['quorum-lost', 'database-silent', 'probe-incomplete', 'check-incomplete'];

export function judge(bed: Testbed, story: Story, onLine?: (line: string) => void): Promise<Verdict> {
  return new Trial(bed, story, onLine).play();
}

class Trial {
  readonly #bed: Testbed;
  readonly #story: Story;
  readonly #onLine?: (line: string) => void;
  readonly #startedAt: number;
  readonly #transcript: string[] = [];
  readonly #violations = new Set<Rule>();
  readonly #reached = new Set<string>();
  #names: readonly string[] = [];
  /** The faults that are in effect, and when each began. */
  readonly #faults = new Map<Fault, number>();
  #cuts = '[]';
  #changedAt = 0;

  constructor(bed: Testbed, story: Story, onLine?: (line: string) => void) {
    this.#bed = bed;
    this.#story = story;
    this.#onLine = onLine;
    this.#startedAt = bed.now();
  }

  async play(): Promise<Verdict> {
    const [bed, story] = [this.#bed, this.#story];
    this.#names = await bed.listMembersByRole();
    const faults = story.faults.map((fault) => assignMembers(fault, this.#names));
    this.#log(`${story.name}: ${faults.map(formatFault).join('; ')}. ${this.#names[0]} leads`);
    const survivors = this.#names.filter((name) => !faults.some((one) => one.kind === 'dead' && one.member === name));
    const readPids = async () => (await Promise.all(survivors.map((name) => bed.readInstancePids(name)))).join();
    const pids = await readPids();

    const run = await this.#checkHealthyCluster();
    await this.#inject(faults);
    const faultAt = bed.now();
    await this.#watch(10);
    if (story.stopsEarly === true && run === null) await this.#tryStops();
    await this.#watch(faults.some(isFlapping) ? FLAP_S : SETTLE_S - 10);
    this.#noteReturns(faultAt);
    await this.#checkNoticed();
    if (run !== null) await this.#endRun(run, faultAt);
    const status = await this.#readStatus();
    if (!faults.some(isFlapping)) this.#checkFirstFinding(status);
    if (bed.hasUpdate === true && !faults.some(isFlapping)) await this.#tryUpgrade();
    await this.#tryStops();
    await this.#tryReadySteps();
    const repairAt = bed.now();
    await this.#repair();
    this.#demand((await readPids()) === pids, 'unsafe', 'an instance was restarted');
    await this.#checkReports(pids, repairAt);
    return { violations: [...this.#violations], transcript: this.#transcript, reached: [...this.#reached] };
  }

  #log(text: string): void {
    const line = `${String(Math.round(this.#secondsSince(this.#startedAt))).padStart(4)} s  ${text}`;
    this.#transcript.push(line);
    this.#onLine?.(line);
  }

  #demand(holds: boolean, rule: Rule, detail: string): void {
    if (holds) return;
    this.#violations.add(rule);
    this.#log(`VIOLATION ${rule}: ${detail}`);
  }

  #secondsSince(time: number): number {
    return (this.#bed.now() - time) / 1000;
  }

  #ask(command: string, kind, args = '') {
    return this.#bed.ask('alice', `${command} ${this.#bed.cluster} ${args}`.trim(), kind);
  }

  #findLastWrite(member: string, before = Infinity): number {
    return this.#bed.writes.findLast((one) => one.member === member && one.isOk && one.at <= before)?.at ?? 0;
  }

  #listWriters(at = this.#bed.now()): readonly string[] {
    return this.#names.filter((name) => at - this.#findLastWrite(name, at) < 3000);
  }

  /** Returns the members that have taken no write within the time. */
  async #awaitWrites(members: readonly string[], seconds: number): Promise<readonly string[]> {
    const since = this.#bed.now();
    const listMissing = () => members.filter((name) => this.#findLastWrite(name) < since + 2000);
    while (listMissing().length > 0 && this.#secondsSince(since) < seconds) await this.#bed.wait(1);
    return listMissing();
  }

  async #readStatus(): Promise<StatusData> {
    const askedAt = this.#bed.now();
    const status = await this.#ask('status', 'status');
    const steps = status.remediation.filter(({ optional }) => !optional);
    const line = [
      `writes: ${this.#listWriters().join(' ') || 'none'}`,
      ...status.findings.map(({ severity, kind, title }) => `${severity} ${kind}: ${title}`),
      ...steps.map(({ ready, action, title }) => `${ready ? 'step' : 'later'} ${action}: ${title}`),
    ].join('\n          ');
    if (!this.#transcript.at(-1).endsWith(line)) this.#log(line);
    for (const { kind } of status.findings) this.#reached.add(`finding ${kind}`);
    this.#checkSteps(steps, (askedAt - this.#changedAt) / 1000);
    return status;
  }

  /** Returns the ID of the run, if the story has one. */
  async #checkHealthyCluster(): Promise<string | null> {
    const status = await this.#readStatus();
    this.#demand(isAllClear(status), 'false alarm', 'status is not healthy before the first fault');
    const isRun = this.#story.isDuringRestart === true;
    const plan = await this.#ask('restart', 'plan', isRun ? '' : '--dry-run');
    this.#demand(plan.kind === 'plan', 'false alarm', `restart is refused: ${JSON.stringify(plan.reasons)}`);
    if (!isRun || plan.kind !== 'plan') return null;
    await this.#bed.ask('bob', `approve ${plan.run} --no-wait`, 'run');
    this.#log('a rolling restart is approved');
    await this.#bed.wait(this.#story.gapS ?? 0);
    return plan.run;
  }

  async #inject(faults: readonly Fault[]): Promise<void> {
    for (const fault of faults) {
      if (fault !== faults[0]) await this.#bed.wait(this.#story.gapS ?? 0);
      this.#faults.set(fault, this.#bed.now());
      await ('member' in fault ? this.#bed.inject(fault) : this.#updateCuts());
      this.#changedAt = this.#bed.now();
      this.#log(formatFault(fault));
      this.#reached.add(`fault ${fault.kind}`);
    }
  }

  async #updateCuts(): Promise<void> {
    const isInEffect = ({ flapsEveryS = Infinity }: Cut, since: number): boolean =>
      Math.floor(this.#secondsSince(since) / flapsEveryS) % 2 === 0;
    const links = [...this.#faults].flatMap(([fault, since]) =>
      'member' in fault || !isInEffect(fault, since) ? [] : listCutLinks(fault),
    );
    if (JSON.stringify(links) === this.#cuts) return;
    this.#cuts = JSON.stringify(links);
    await this.#bed.setCuts(links);
    this.#changedAt = this.#bed.now();
    if ([...this.#faults.keys()].some(isFlapping)) this.#log(`${links.length} links are cut`);
  }

  /** Lets time pass, and reads the status as an operator would. */
  async #watch(seconds: number): Promise<void> {
    const since = this.#bed.now();
    for (let turn = 1; this.#secondsSince(since) < seconds; turn += 1) {
      await this.#bed.wait(1);
      await this.#updateCuts();
      if (turn % 8 === 0) await this.#readStatus();
    }
  }

  /** Records how long LXD takes to get over a fault by itself, to which the simulator is held. */
  #noteReturns(faultAt: number): void {
    const gaps = this.#listWriters().map((name) => [name, this.#measureLongestGapS(name, faultAt, this.#bed.now())]);
    this.#log(
      `longest time without a write: ${gaps.map(([name, gapS]) => `${name} ${Math.round(gapS)} s`).join(', ')}`,
    );
  }

  #measureLongestGapS(member: string, from: number, to: number): number {
    return Math.max(...this.#measureGapsS(member, from, to));
  }

  #measureGapsS(member: string, from: number, to: number): readonly number[] {
    const writes = this.#bed.writes.filter((one) => one.member === member && one.isOk && one.at > from && one.at < to);
    const times = [from, ...writes.map(({ at }) => at), to];
    return times.slice(1).map((at, index) => (at - times[index]) / 1000);
  }

  /** Adds up the times in which a member worked between two failed writes, and too briefly for a probe to be due. */
  #measureRespitesS(member: string): number {
    const failures = this.#bed.writes.filter((one) => one.member === member && !one.isOk && one.at > this.#startedAt);
    const successes = this.#bed.writes.filter((one) => one.member === member && one.isOk);
    return failures.slice(1).reduce((sumS, { at }, index) => {
      const from = failures[index].at;
      const isRespite = at - from <= PROBE_INTERVAL_S * 1000 && successes.some((one) => one.at > from && one.at < at);
      return isRespite ? sumS + (at - from) / 1000 : sumS;
    }, 0);
  }

  async #checkNoticed(): Promise<void> {
    const listSilent = () => this.#names.filter((name) => this.#secondsSince(this.#findLastWrite(name)) > NOTICE_S);
    const before = listSilent();
    const { incidents } = await this.#ask('incident list', 'incidents');
    const status = await this.#readStatus();
    const open = incidents.find(({ state }) => state !== 'resolved');
    for (const member of listSilent().filter((name) => before.includes(name))) {
      this.#reached.add('outage');
      const delayS = open === undefined ? Infinity : (Date.parse(open.openedAt) - this.#findLastWrite(member)) / 1000;
      this.#log(`${member} takes no write, and an incident was opened after ${Math.round(delayS)} s`);
      this.#demand(delayS <= NOTICE_S, 'unnoticed', `${member} takes no write, and there is no timely incident`);
      const { daemon } = status.members.find(({ name }) => name === member);
      this.#demand(daemon !== 'serving', 'unnoticed', `${member} takes no write, and is online`);
    }
  }

  /** With one fault, a member that is cut from several peers is to blame alone. Otherwise either end of a link may be. */
  #listCulprits(): readonly string[] {
    const faults = [...this.#faults.keys()];
    return faults.flatMap((fault) => {
      if ('member' in fault) return [fault.member];
      const [fewer, more] = [fault.from, fault.to].toSorted((a, b) => a.length - b.length);
      const isPlain = faults.length === 1 && this.#story.isDuringRestart !== true;
      return isPlain && more.length > 1 ? fewer : [...fewer, ...more];
    });
  }

  #checkSteps(steps: readonly RemediationStepData[], sinceChangeS: number): void {
    const faulty = [...this.#faults.keys()].flatMap((fault) => ('member' in fault ? fault.member : []));
    for (const { action, members, ready, title } of steps) {
      const isEarly = ready && RESTARTS.includes(action) && sinceChangeS < PATIENCE_S;
      this.#demand(!isEarly || members.every((name) => faulty.includes(name)), 'impatient', title);
      const isBlamed = action === 'open-cluster-port' && members.some((name) => !this.#listCulprits().includes(name));
      this.#demand(!isBlamed, 'misplaced blame', title);
    }
  }

  #checkFirstFinding({ findings: [first] }: StatusData): void {
    const culprits = this.#listCulprits();
    const blamed = SYMPTOMS.includes(first.kind) ? [] : first.members;
    const isNamed = first.severity !== 'info' && culprits.some((name) => first.title.includes(name));
    this.#demand(isNamed && blamed.every((name) => culprits.includes(name)), 'misplaced blame', first.title);
  }

  /** An upgrade stops every daemon, and announces a short outage. If it is planned, writes must return where they were. */
  async #tryUpgrade(): Promise<void> {
    const plan = await this.#ask('upgrade', 'plan');
    if (plan.kind !== 'plan') {
      this.#log(`upgrade is refused: ${plan.reasons.map(({ code }) => code).join(' ')}`);
      for (const { code } of plan.reasons) this.#reached.add(`upgrade refused: ${code}`);
      return;
    }
    const [writers, since] = [this.#listWriters(this.#bed.now()), this.#bed.now()];
    await this.#bed.ask('bob', `approve ${plan.run} --no-wait`, 'run');
    await this.#bed.wait(UPGRADE_S);
    for (const writer of writers) {
      const gapS = this.#measureLongestGapS(writer, since, this.#bed.now());
      this.#demand(gapS < RETURN_S, 'unsafe', `the upgrade stopped writes on ${writer} for ${gapS} s`);
    }
    await this.#closeRun(plan.run, 'upgrade');
  }

  /** Judges each daemon that the run has restarted after the fault, and then aborts the run. */
  async #endRun(run: string, faultAt: number): Promise<void> {
    const faulty = [...this.#faults.keys()].flatMap((fault) => ('member' in fault ? fault.member : []));
    for (const member of this.#names.filter((name) => !faulty.includes(name))) {
      const own = this.#bed.writes.filter((one) => one.member === member && one.at > faultAt + GATE_S * 1000);
      const restart = own.find(({ daemon }) => daemon !== own[0].daemon);
      if (restart === undefined || own[0].daemon === null || [...this.#faults.keys()].some(isFlapping)) continue;
      this.#reached.add('restart after a fault');
      const stoppedAt = this.#findLastWrite(member, restart.at);
      for (const writer of stoppedAt > faultAt + GATE_S * 1000 ? this.#listWriters(stoppedAt) : []) {
        const gapS = this.#measureLongestGapS(writer, stoppedAt, this.#bed.now());
        const limitS = writer === member ? RETURN_S : ELECTION_S;
        this.#demand(gapS < limitS, 'unsafe', `the restart of ${member} stopped writes on ${writer} for ${gapS} s`);
      }
    }
    await this.#closeRun(run, 'restart');
  }

  async #closeRun(run: string, procedure: string): Promise<void> {
    const readState = async () => (await this.#ask('runs', 'runs')).runs.find((one) => one.run === run).state;
    const state = await readState();
    this.#log(`the ${procedure} is ${state}`);
    this.#reached.add(`${procedure} ${state}`);
    if (state !== 'running' && state !== 'paused') return;
    await this.#bed.ask('bob', `abort ${run}`, 'run');
    const since = this.#bed.now();
    while (['running', 'paused'].includes(await readState()) && this.#secondsSince(since) < 300)
      await this.#bed.wait(5);
  }

  /** Stops the first members that `ok-to-stop` allows, one at a time. The leader is asked first. */
  async #tryStops(): Promise<void> {
    let stops = 0;
    for (const member of this.#names) {
      const before = this.#listWriters();
      if (stops === MAX_STOPS || !before.includes(member)) continue;
      const { verdict, reasons } = await this.#ask('ok-to-stop', 'ok-to-stop', `${member} --restart`);
      this.#log(`ok-to-stop ${member}: ${verdict}. ${reasons.map(({ text }) => text).join(' ')}`);
      this.#reached.add(`ok-to-stop ${verdict}`);
      if (verdict !== 'yes') continue;
      stops += 1;
      await this.#stopAndStart(
        member,
        this.#listWriters().filter((name) => before.includes(name)),
      );
    }
  }

  async #stopAndStart(member: string, writers: readonly string[]): Promise<void> {
    const isSettled = this.#secondsSince(this.#changedAt) > NOTICE_S;
    const stop = { kind: 'stopped', member } as const;
    await this.#bed.inject(stop);
    const others = writers.filter((name) => name !== member);
    const lost = await this.#awaitWrites(others, ELECTION_S);
    await this.#bed.repair(stop);
    const gone = await this.#awaitWrites(writers, RETURN_S);
    this.#changedAt = this.#bed.now();
    // Before a fault has settled, it can itself be why a member stops writing. Then the start does not bring it back.
    const harmed = lost.filter((name) => isSettled || !gone.includes(name));
    this.#demand(harmed.length === 0, 'unsafe', `stopping ${member} stopped writes on ${harmed.join(' ')}`);
    this.#demand(
      !isSettled || gone.length === 0,
      'unsafe',
      `after ${member} was restarted, ${gone.join(' ')} stayed out`,
    );
  }

  async #tryReadySteps(): Promise<void> {
    const before = this.#listWriters();
    const { remediation } = await this.#readStatus();
    const [step] = remediation.filter((one) => one.ready && !one.optional && !one.manual && one.commands.length > 0);
    if (step === undefined) return;
    const writers = this.#listWriters().filter((name) => before.includes(name));
    for (const { member, command } of step.commands) {
      this.#log(`${member}$ ${command}`);
      await this.#bed.runAdvice(member, command);
    }
    this.#reached.add(`step ${step.action}`);
    this.#changedAt = this.#bed.now();
    await this.#bed.wait(3);
    const others = writers.filter((name) => !step.members.includes(name));
    const lost = await this.#awaitWrites(others, ELECTION_S);
    this.#demand(lost.length === 0, 'unsafe', `"${step.title}" stopped writes on ${lost.join(' ')}`);
  }

  async #repair(): Promise<void> {
    this.#log('the faults end');
    await this.#bed.setCuts([]);
    for (const fault of this.#faults.keys()) if ('member' in fault) await this.#bed.repair(fault);
    const since = this.#bed.now();
    this.#changedAt = since;
    let isClear = false;
    while (!isClear && this.#secondsSince(since) < ALL_CLEAR_S) {
      await this.#bed.wait(4);
      isClear = isAllClear(await this.#readStatus());
    }
    const missing = await this.#awaitWrites(this.#names, ELECTION_S);
    this.#demand(!isClear || missing.length === 0, 'unnoticed', `healthy, but no write on ${missing.join(' ')}`);
    this.#demand(isClear || missing.length > 0, 'false alarm', 'every member takes writes, and status is not healthy');
    this.#reached.add(isClear ? 'all-clear' : 'no all-clear');
    const { incidents } = await this.#ask('incident list', 'incidents');
    for (const { incident } of incidents.filter(({ state }) => state !== 'resolved'))
      await this.#bed.ask('alice', `incident resolve ${incident}`, 'incident');
  }

  /** `survivors` lists the instances whose processes have not changed. */
  async #checkReports(survivors: string, repairAt: number): Promise<void> {
    const { incidents } = await this.#ask('incident list', 'incidents');
    const reports: string[] = [];
    for (const { incident } of incidents) {
      const report = await this.#bed.readReport(incident, 'md');
      const errors = hasTables(report) ? listChartErrors(report, await this.#bed.readReport(incident, 'svg')) : [];
      for (const error of errors) this.#demand(false, 'untrue report', error);
      reports.push(report);
    }
    for (const report of reports)
      this.#log(
        [
          readSummary(report),
          ...report
            .split('<details>')
            .at(-1)
            .match(/^\| (?!\d).*/gm),
        ]
          .join('\n')
          .replaceAll(/\n+/g, '\n          '),
      );
    if (reports.length > 0) this.#reached.add('report');
    const faults = [...this.#faults];
    const deaths = faults.filter(([{ kind }]) => kind === 'dead').map(([, at]) => at);
    const listGaps = (name: string) =>
      this.#measureGapsS(name, this.#startedAt, this.#bed.now()).filter((gapS) => gapS > 2);
    const errors = listReportErrors(reports, {
      gapsS: Object.fromEntries(this.#names.map((name) => [name, listGaps(name)])),
      respitesS: Object.fromEntries(this.#names.map((name) => [name, this.#measureRespitesS(name)])),
      noticeS: NOTICE_S,
      findDowntimeS: (name) =>
        new RegExp(`\\b${name}\\b`).test(survivors)
          ? [0, 0]
          : [(repairAt - Math.max(...deaths)) / 1000, this.#secondsSince(Math.min(...deaths))],
      restartable: faults.flatMap(([fault]) =>
        fault.kind === 'frozen' || fault.kind === 'stopped' ? fault.member : [],
      ),
    });
    for (const error of errors) this.#demand(false, 'untrue report', error);
  }
}

function isFlapping(fault: Fault): boolean {
  return 'flapsEveryS' in fault;
}

function isAllClear({ findings }: StatusData): boolean {
  return findings.every(({ severity }) => severity === 'info');
}
