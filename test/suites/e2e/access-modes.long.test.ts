/**
 * Runs the built console against simulated members in each access mode.
 *
 * @covers src/lxd/member/core src/lxd/program.ts src/probe
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { getCodeHash } from '../../../src/lxd/program.ts';
import { only } from '../../app/world.ts';
import { findLastData, MEMBERS, openSimulatedConsole } from '../../support/e2e/simulated-console.ts';

const POLICY_FILE = '/etc/lockstep/member.conf';
const RECOVER = 'recover rehearsal --strategy stop-patch-start';
const CHANGES = ['stop-not-ready', 'back-up', 'write-patch', 'start', 'remove-patch'];

describe.skipIf(process.platform !== 'linux')('a cluster that is down after a downgrade', () => {
  test.each(['shell', 'restricted'])('is recovered in %s mode, with one journal line per change', async (access) => {
    const cluster = await openSimulatedConsole(access);
    const plan = only(await cluster.type('alice', RECOVER), 'plan');
    const lines = await cluster.type('bob', 'approve', 'status');
    expect(findLastData(lines, 'run')).toMatchObject({ state: 'succeeded' });
    expect(only(lines, 'status').members.map(({ daemon }) => daemon)).toEqual(['serving', 'serving', 'serving']);

    for (const member of MEMBERS) {
      const journal = cluster.readJournal(member).map((line) => line.replace(/ lock=[^ :]+:/, ' lock=INSTALLATION:'));
      const approved = plan.steps.filter((step) => step.member === member && step.effect !== 'read');
      expect(approved.map(({ text }) => text.split(' ')[1])).toEqual(CHANGES);
      expect(approved.every(({ text }) => text.endsWith(` code=${getCodeHash()}`))).toBe(true);
      expect(journal.filter((line) => !/^(?:acquire|release)-lock /.test(line))).toEqual(
        approved.map(
          ({ text }) => `${text.replace('lockstep-member ', '')} lock=INSTALLATION:${plan.run} approver=console:bob`,
        ),
      );
      expect(journal.at(0)).toMatch(new RegExp(`^acquire-lock .* run=${plan.run} by=console:alice `));
      expect(journal.at(-1)).toMatch(new RegExp(`^release-lock .* run=${plan.run} `));
    }
    expect(cluster.received.every(({ text }) => text.startsWith('lockstep-member '))).toBe(access === 'restricted');
  });

  test('pauses if a member withdraws a step group in mid-run, and finishes once it is allowed again', async () => {
    const cluster = await openSimulatedConsole('restricted');
    const policyFile = cluster.locate('m2', POLICY_FILE);
    const policy = readFileSync(policyFile, 'utf8');
    await cluster.type('alice', RECOVER);
    cluster.onReceived('m2', 'lockstep-member back-up ', () => writeFileSync(policyFile, 'allow service\n'));
    const lines = await cluster.type('bob', 'approve');
    const card = lines.findLast(({ data }) => data?.kind === 'run');
    expect(card.data).toMatchObject({ state: 'paused' });
    expect(JSON.stringify(card.message)).toContain('lockstep init --name rehearsal --add-groups database');
    expect(cluster.readJournal('m2').filter((line) => line.includes('-patch '))).toEqual([
      expect.stringMatching(/^denied: write-patch .* approver=console:bob$/),
    ]);

    writeFileSync(policyFile, policy);
    expect(findLastData(await cluster.type('alice', 'resume retry'), 'run')).toMatchObject({ state: 'succeeded' });
  });

  test('gets the same diagnosis in read-only mode as in shell mode, and cannot be changed', async () => {
    const diagnose = async (cluster) => {
      const { findings, members } = only(await cluster.type('alice', 'status'), 'status');
      return {
        findings: findings.map(({ kind, severity, members: affected }) => ({ kind, severity, affected })),
        members: members.map(({ name, version, extensions, row }) => ({ name, version, extensions, row })),
      };
    };
    const withShell = await openSimulatedConsole('shell');
    const expected = await diagnose(withShell);
    // On a busy machine, the crash loops of two simulators block this process for longer than the SSH timeout.
    await withShell.close();

    const cluster = await openSimulatedConsole('read-only');
    const diagnosis = await diagnose(cluster);
    expect(diagnosis.findings[0]).toEqual({ kind: 'stale-counter', severity: 'critical', affected: MEMBERS });
    expect(diagnosis).toEqual(expected);

    expect(findLastData(await cluster.type('alice', RECOVER), 'refusal')).toBeDefined();
    expect(cluster.received.filter(({ text }) => !text.startsWith('lockstep-member probe '))).toEqual([]);
    expect(MEMBERS.flatMap(cluster.readJournal)).toEqual([]);
  });
});
