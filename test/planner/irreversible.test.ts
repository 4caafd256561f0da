/** Whatever cannot be undone is listed in the architecture's table, with the reading that justifies it. */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { STEP_TABLE } from '../../src/domain/plan/step-table.ts';
import { findRollForward } from '../../src/procedures/shared/manual-commands.ts';
import { withWayBack } from '../../src/advice/findings/mixed-versions.ts';
import { buildAdviceContext, diagnose } from '../../src/advice/triage.ts';
import { COMMAND_LINES } from '../../src/text/shell-commands.ts';
import { requireSingleFinding } from '../support/decisions/diagnosis.ts';
import { buildObservation, logLine, threeMemberSpecs } from '../support/observation/observation.ts';
import { RELEASES } from '../support/observation/releases.ts';

/** These destroy no data, or only Lockstep's own files. */
const REVERSIBLE = `
  abort-change ask-snapd await-ceph await-certificate await-online await-ovn await-patch-consumed await-peer await-ready
  back-up back-up-certificate back-up-database check-refreshed check-resources check-staged check-upgraded
  configure-packages create-token debug defer-healing dump dump-database enable-snap enable-sockets end-change end-daemon
  evacuate expiring healing-back healing-off hold-refreshes hold-snaps import-instances inspect install-base
  install-packages install-snap kill link-instance mark-evacuated mute-ceph-check prepare-certificate prepare-upgrade
  publish-raft-log reboot receive-file record-stopped refresh-snapd release-apt release-hold release-system-hold reload
  remount remove-lock remove-patch remove-transfers restart-snapd restore restore-backup restore-cohort
  restore-local-database resume rewrite-units run-sql set-healing set-hold set-noout set-up-member settle show-change
  check-login compare-instances record-instances restart-services tidy-updates verify-updates
  show-instance-log sql stage-certificate start start-shutdown-unit stop stop-activation stop-not-ready stop-plain
  stop-serving switch-channel tidy-upgrade unblock-store unset-noout update-members update-program use-host-zfs write-patch
  adopt-disk show-disk record-running restart-instance start-lxcfs unset-ceph-flag
  build-modules clear-zpool detach-volume remove-kernel scrub-zpool show-volume-group show-zpool with-daemon-tools
  configure-pending reconfigure-kernel reinstall-packages require-kernel downgrade-packages hold-packages reboot-host
`;

test('every step and printed command is either reversible or in the table', () => {
  const page = readFileSync(new URL('../../docs/dev/architecture.md', import.meta.url), 'utf8');
  const section = page.split('\n## ').find((text) => text.startsWith('What cannot be undone')) ?? '';
  const listed = [...section.matchAll(/^\| (`[^|]+) \|/gm)].flatMap(
    ([, cell]): readonly string[] => cell.match(/[a-z-]+/g) ?? [],
  );
  const all = new Set([...Object.keys(STEP_TABLE), ...Object.keys(COMMAND_LINES)]);
  expect([...listed, ...REVERSIBLE.trim().split(/\s+/)].toSorted()).toEqual([...all].toSorted());
});

test("no member is moved to a newer track while the cluster's own is unknown", () => {
  const members = threeMemberSpecs({ daemon: 'crash-looping' }, { m3: { build: '5.21.2', daemon: 'waiting' } });
  const observation = buildObservation({ members, rows: null });
  expect(findRollForward(buildAdviceContext(observation, diagnose(observation, RELEASES), RELEASES))).toBeNull();
});

test('the way back comes before an upgrade that may migrate the database', () => {
  const members = threeMemberSpecs({ build: '5.4' }, { m3: { build: '5.21.2', daemon: 'waiting' } });
  const observation = buildObservation({ members, databaseSchema: 62 });
  const context = buildAdviceContext(observation, diagnose(observation, RELEASES), RELEASES);
  expect(withWayBack(context, 'Finish it')).toMatch(/^If the upgrade of m3 .* finish it, which .*cannot be undone$/);
  expect(withWayBack({ ...context, rows: { ...context.rows, databaseSchema: 73 } }, 'Finish it')).toBe('Finish it');
});

test.for([
  ['found 185 entries', true],
  ['input/output error', false],
] as const)('after "%s", the removal of a raft segment is offered: %s', ([error, isOffered]) => {
  const log = [logLine('closed_segment', 'fatal', `Error: load closed segment 01-09: ${error}`)];
  const members = [{ name: 'm1', daemon: 'crash-looping', facts: { log } }] as const;
  expect(requireSingleFinding({ members }, 'raft-damaged').next.includes('remove the named segment')).toBe(isOffered);
});
