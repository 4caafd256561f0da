/** The journeys: one for each command that plans a run, one for each scenario, and the decisions on a run. */
import { expect } from 'vitest';
import { SCENARIOS } from '../../../src/simulator/scenarios.ts';
import { FRONT_ENDS } from './front-ends.ts';
import { type Journey, PLANNING_COMMANDS } from './team.ts';

const [STOP, MOVE] = [/^Stop in place$/, /^Move with disks$/];

const joinTexts = (cards): string => cards.map(({ text }) => text).join('\n');

/** Types the first example of `evacuate`, and answers its question. */
async function requestEvacuation(team, choice: RegExp) {
  await team.tryExample('evacuate');
  return team.press('ada', choice);
}

/** Where the example of a command needs more than a healthy cluster. */
const EXAMPLES: Readonly<Record<string, Partial<Journey>>> = {
  recover: { scenario: 'downgraded-all', runs: ['patch-in-place'] },
  upgrade: { scenario: 'upgrade-due' },
  'update-hosts': { scenario: 'updates-pending' },
  hold: { scenario: 'auto-refresh-not-held' },
  resync: { scenario: 'database-damaged' },
  remove: { scenario: 'member-dead' },
  'recover-quorum': { scenario: 'majority-dead' },
  evacuate: {
    async play(team) {
      await requestEvacuation(team, STOP);
      await team.approve();
    },
  },
  restore: {
    runs: ['evacuate', 'restore'],
    async play(team) {
      // There is nothing to restore yet, so this must leave no run.
      await team.tryExample('restore');
      await requestEvacuation(team, STOP);
      await team.approve();
      await team.tryExample('restore');
      await team.approve();
    },
  },
};

const FROM_HELP = PLANNING_COMMANDS.map(
  (name): Journey => ({
    name: `help ${name}`,
    scenario: 'healthy',
    runs: [name],
    async play(team) {
      await team.tryExample(name);
      await team.approve();
    },
    ...EXAMPLES[name],
  }),
);

/** The runs that repair a scenario. In any other scenario, `status` must offer none. */
const REPAIRS: Readonly<Record<string, readonly string[]>> = {
  'downgraded-all': ['patch-in-place'],
  'downgraded-one': ['align-revision'],
  'downgraded-minority-patched': ['sql-live', 'align-revision'],
  'upgrade-waiting': ['align-revision'],
  'stale-while-serving': ['sql-live'],
  'stopped-all': ['stop-patch-start'],
  'quorum-lost': ['restart'],
  'member-stopped': ['restart'],
  'daemon-hung': ['restart'],
  'broken-release': ['upgrade'],
  partition: ['remove'],
  'auto-refresh-not-held': ['hold'],
  'left-behind': ['align-revision'],
  evacuated: ['restore'],
  'reboot-required': ['reboot'],
  'dead-row': ['unblock-dead-row', 'remove'],
  'dead-row-waiting': ['unblock-dead-row', 'remove'],
  'self-healing': ['align-revision'],
  'healing-on': ['patch-in-place'],
  'member-dead': ['remove'],
  'majority-dead': ['recover-quorum', 'remove', 'remove'],
  'majority-dead-of-five': ['recover-quorum', 'remove', 'remove', 'remove'],
  'database-damaged': ['resync'],
  'certificate-expiring': ['renew-certificate'],
  'certificate-expired': ['renew-certificate'],
  'certificate-missed': ['renew-certificate'],
  large: ['patch-in-place'],
};

const FROM_STATUS = SCENARIOS.map(
  ({ name }): Journey => ({
    name: `status in ${name}`,
    scenario: name,
    runs: REPAIRS[name] ?? [],
    play: (team) => team.followStatus(),
  }),
);

const DECISIONS: readonly Journey[] = [
  {
    name: 'a shell command before the recovery',
    scenario: 'mixed-binaries',
    runs: ['patch-in-place'],
    needsShell: true,
    async play(team) {
      await team.pasteShellCommand(await team.status());
      await team.waitAsTold();
      await team.followStatus();
    },
  },
  {
    name: 'a typed approval, and the rollback on the card',
    scenario: 'healthy',
    runs: ['evacuate', 'restore'],
    async play(team) {
      const plan = await requestEvacuation(team, MOVE);
      await team.copy('ben', plan, 'approve');
      await team.copy('ada', plan, 'restore');
      await team.approve();
    },
  },
  {
    name: 'an approver who starts at status',
    scenario: 'member-dead',
    runs: ['remove'],
    async play(team) {
      await team.tryExample('remove');
      const status = await team.status('ben');
      expect(joinTexts(status)).toMatch(/awaits\s+approval\s+from/);
      await team.copy('ben', await team.press('ben', /^Show run$/), 'approve');
    },
  },
  {
    name: 'a pause and its retry',
    scenario: 'evacuation-fails',
    runs: ['evacuate'],
    async play(team) {
      await requestEvacuation(team, MOVE);
      await team.approve();
      await team.press('ada', /^Retry/);
    },
  },
  {
    name: 'a pause and the retry to which status leads',
    scenario: 'evacuation-fails',
    runs: ['evacuate'],
    async play(team) {
      await requestEvacuation(team, MOVE);
      await team.approve();
      await team.copy('ada', await team.copy('ada', await team.status(), 'runs'), 'resume');
    },
  },
  {
    name: 'the monthly job, with a failed installation and its retry',
    scenario: 'update-fails',
    runs: ['update-hosts'],
    async play(team) {
      await team.tryExample('update-hosts');
      expect(joinTexts(await team.press('ben', /^Details$/))).toMatch(/libssl3t64\s+3\.0\.13-2/);
      expect(joinTexts(await team.approve())).toMatch(/module\s+build/);
      expect(joinTexts(await team.press('ada', /^Retry/))).toMatch(/3\s+hosts\s+updated,\s+2\s+rebooted/);
      // Neither a reboot nor a repair is left.
      await team.followStatus();
    },
  },
  {
    name: 'an urgent fix while the month is scheduled',
    scenario: 'urgent-fix',
    runs: ['update-hosts approved', 'update-hosts'],
    async play(team) {
      await team.typeFromHelp('update-hosts', 'prod --at "in 2d"');
      await team.approve();
      const plan = await team.copy('ada', await team.readHelp('update-hosts'), 'update-hosts', /--only/);
      expect(joinTexts(plan)).toMatch(/Restart\s+ssh.*No\s+host\s+reboots/s);
      expect(joinTexts(await team.approve())).toMatch(/none\s+rebooted.*Restarted\s+on\s+all\s+3\s+hosts:\s+ssh/s);
      await team.followStatus();
    },
  },
  {
    name: 'an update without a reboot, and the reboot on its card',
    scenario: 'urgent-fix',
    runs: ['update-hosts', 'reboot'],
    async play(team) {
      await team.typeFromHelp('update-hosts', 'prod m1 --no-reboot');
      expect(joinTexts(await team.approve())).toMatch(/systemd-networkd\s+still\s+runs\s+old\s+code/);
      await team.press('ada', /^Plan reboot$/);
      await team.approve();
    },
  },
  {
    name: 'an abort and the way back',
    scenario: 'evacuation-fails',
    runs: ['evacuate aborted', 'restore'],
    async play(team) {
      await requestEvacuation(team, MOVE);
      await team.approve();
      await team.copy('ada', await team.press('ada', /^Abort/), 'restore');
      await team.approve();
    },
  },
  {
    name: 'a rejection and a second request',
    scenario: 'member-stopped',
    runs: ['restart rejected', 'restart'],
    async play(team) {
      await team.copy('ada', await team.status(), 'recover');
      await team.press('ben', /^Reject$/);
      await team.press('ada', /^Check status$/);
      await team.press('ada', /^Plan recovery$/);
      await team.approve();
    },
  },
];

export const JOURNEYS: readonly Journey[] = [...FROM_HELP, ...FROM_STATUS, ...DECISIONS];

/** The front ends take turns with the scenarios, because the other journeys cover their differences. */
export function listJourneys(frontEnd: keyof typeof FRONT_ENDS): readonly Journey[] {
  const names = Object.keys(FRONT_ENDS);
  const scenarios = FROM_STATUS.filter((_, index) => names[index % names.length] === frontEnd);
  return [...FROM_HELP, ...scenarios, ...DECISIONS];
}

/** The scenarios that change the version or use snapd. */
const SNAP_SCENARIOS = [
  'downgraded-all',
  'upgraded',
  'downgraded-one',
  'downgraded-minority-patched',
  'upgrade-waiting',
  'stale-while-serving',
  'stopped-all',
  'broken-release',
  'schema-newer',
  'bad-patch',
  'mixed-binaries',
  'auto-refresh-not-held',
  'newer-in-channel',
  'upgrade-due',
  'left-behind',
  'refresh-in-progress',
  'dead-row',
  'dead-row-waiting',
  'self-healing',
  'healing-on',
  'large',
];

export const INCUS_JOURNEYS = JOURNEYS.filter(
  ({ scenario, runs }) => !SNAP_SCENARIOS.includes(scenario) && !runs.includes('unhold'),
);
