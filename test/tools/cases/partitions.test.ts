/** Replays answers that were saved during partitions of real members. */
import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { replay } from './replay.ts';

function replayAnswers(name: string) {
  const file = new URL(`../../fixtures/partitions/${name}.json.gz`, import.meta.url);
  return replay(name, gunzipSync(readFileSync(file))).results[0];
}

function explain(name: string) {
  const { findings, remediation } = replayAnswers(name);
  return {
    findings: findings
      .filter(({ severity }) => severity !== 'info')
      .map((one) => `${one.severity} ${one.kind} ${one.members}`),
    steps: remediation
      .filter(({ action }) => action !== 'fix-access')
      .map(({ action, members }) => `${action} ${members}`),
  };
}

test('a ready member has no database while one voter crash-loops and the other is unplugged', () => {
  expect(explain('crash-loop-and-cut')).toMatchObject({
    findings: ['critical quorum-lost m1', 'critical member-unreachable m3', 'critical mixed-binaries m2'],
    steps: ['reach-host m3', expect.stringMatching(/^recover/)],
  });
});

test('only the leader is blamed when it has just been cut off', () => {
  expect(explain('leader-cut-10s-ago')).toEqual({
    findings: ['critical peer-unreachable m3', 'critical quorum-lost m1,m2'],
    steps: ['open-cluster-port m3'],
  });
});

test('a survivor that still waits for the old leader is not restarted', () => {
  expect(explain('survivor-still-on-old-leader')).toEqual({
    findings: ['warning member-unreachable m2', 'warning member-unresponsive m1'],
    steps: ['reach-host m2'],
  });
});

test('a stray daemon that the quorum needs is stopped only after the link is repaired', () => {
  expect(explain('stray-daemon-and-cut').steps.slice(0, 2)).toEqual(['open-cluster-port m2', 'stop-other-lxd m3']);
});

test('a daemon that crashes for lack of a leader is not the first finding', () => {
  expect(explain('crash-loop-without-leader').findings[0]).toBe('critical quorum-lost m1,m3,m4,m5');
});

test('a stopped daemon is started after the link that it needs is repaired', () => {
  expect(explain('stopped-and-cut').steps.slice(0, 2)).toEqual(['open-cluster-port m4', 'start-daemon m4']);
});

test('a daemon that systemd restarts once for a reload is not crash-looping', () => {
  expect(explain('one-reload')).toEqual({ findings: ['warning probe-incomplete m2'], steps: ['follow-run m2'] });
});

test('no restart is offered if a firewall rejects the connections to daemons that listen', () => {
  const [{ action, instructions }] = replayAnswers('firewall-rejects-one-member').remediation;
  expect(action).toBe('open-cluster-port');
  expect(instructions).toMatch(/^Remove the firewall rule/);
  expect(instructions).not.toMatch(/systemctl|restart lab/);
});

test('one slow moment does not move the blame away from the member that loses packets', () => {
  const { findings, steps } = explain('lossy-member-is-slow-once');
  expect(findings.filter((finding) => finding.includes('peer-unreachable'))).toEqual(['warning peer-unreachable m1']);
  expect(steps[0]).toBe('open-cluster-port m1');
});
