/** The member's side of a site's own checks, in a real shell. */
import { afterEach, expect, test } from 'vitest';
import { readMaintenanceFacts } from '../support/member/maintenance-member.ts';
import { createStepMembers, RUN, runPostconditionCheck, runStep } from '../support/member/step-members.ts';

const members = createStepMembers();
afterEach(() => members.dispose());

const CHECK = 'etc/lockstep/checks/before-stop';
const STEP = { kind: 'site-check', run: RUN, name: 'before-stop', waitS: 60 };
/** web1 and shop/db1 run here, and the third instance is stopped. */
const LXD = `#!/bin/sh
case $* in
  *http_code*) printf 200 ;;
  *'FROM nodes WHERE'*) echo '{"metadata":{"Results":[{"rows":[["state:0"]]}]}}' ;;
  */internal/sql) echo '{"metadata":{"Results":[{"rows":[["here:on:44:41:web1"],["here:on:53:42:shop/db1"],["here:off:44:43:old"]]}]}}' ;;
  */instances/%43*) echo '{"metadata":{"status_code":102}}' ;;
  */instances/*) echo '{"metadata":{"status_code":103}}' ;;
  *) echo '{"metadata":{"environment":{"server_name":"m1"}}}' ;;
esac
`;

function createMember(script) {
  const root = members.serving();
  root.standIn('curl', LXD);
  root.put(CHECK, `#!/bin/sh\necho "$*" >>"$LOCKSTEP_ROOT/called"\n${script}\n`, 0o755);
  root.run('chmod 755 "$LOCKSTEP_ROOT/etc/lockstep" "$LOCKSTEP_ROOT/etc/lockstep/checks"');
  return root;
}

test('gets the run and the running instances, and is not repeated by the postcondition check', () => {
  const root = createMember('');
  expect(readMaintenanceFacts(root).siteChecks).toEqual([{ name: 'before-stop', state: 'ready' }]);
  expect(runPostconditionCheck(root, STEP)).toBe('not-done');
  expect(runStep(root, STEP)).toMatchObject({ status: 'done' });
  expect(runPostconditionCheck(root, STEP)).toBe('done');
  expect(root.read('called')).toBe(`${RUN} default/web1 shop/db1\n`);
});

test('is called again after a success, and can then fail', () => {
  const root = createMember('[ ! -e "$LOCKSTEP_ROOT/lags" ]');
  expect(runStep(root, STEP)).toMatchObject({ status: 'done' });
  root.put('lags', '');
  expect(runStep(root, STEP)).toMatchObject({ status: 'failed', values: { reason: 'site-check-failed' } });
});

test.each([
  ['before-stop', '4 minutes', 'done'],
  ['before-stop', '8 hours', 'not-done'],
  ['after-start', '8 hours', 'done'],
])('a success of %s that is %s old is %s', (name, age, result) => {
  const root = createMember('');
  root.put(`etc/lockstep/checks/${name}`, '#!/bin/sh\n', 0o755);
  expect(runStep(root, { ...STEP, name })).toMatchObject({ status: 'done' });
  root.run(`find "$LOCKSTEP_ROOT" -name ${name}.status -exec touch -d '${age} ago' {} +`);
  expect(runPostconditionCheck(root, { ...STEP, name })).toBe(result);
});

test('quotes the output of a failure, and runs again on a retry', () => {
  const root = createMember('[ -e "$LOCKSTEP_ROOT/fixed" ] || { echo "replica * lags" >&2; exit 3; }');
  expect(runStep(root, STEP)).toMatchObject({
    status: 'failed',
    values: { reason: 'site-check-failed', exit: '3', error: 'replica~*~lags' },
  });
  root.put('fixed', '');
  expect(runStep(root, STEP)).toMatchObject({ status: 'done' });
});

test('cannot pass by printing a result line', () => {
  const root = createMember('echo lockstep-result site-check status=done; exit 1');
  expect(runStep(root, STEP)).toMatchObject({ status: 'failed' });
});

test('is killed after its time limit', () => {
  const root = createMember('tail -f /dev/null');
  expect(runStep(root, { ...STEP, waitS: 1 })).toMatchObject({ values: { reason: 'site-check-timeout' } });
});

test.each([
  ['chmod o+w before-stop', 'unprotected'],
  ['chmod g+w .', 'unprotected'],
  ['chmod o+w ..', 'unprotected'],
  ['mv before-stop real && ln -s real before-stop', 'unprotected'],
  ['chmod a-x before-stop', 'not-executable'],
])('is not called after %s', (command, state) => {
  const root = createMember('');
  root.run(`cd "$LOCKSTEP_ROOT/etc/lockstep/checks" && ${command}`);
  expect(readMaintenanceFacts(root).siteChecks).toEqual([{ name: 'before-stop', state }]);
  expect(runStep(root, STEP)).toMatchObject({ status: 'refused', values: { reason: 'site-check-unusable' } });
  expect(root.has('called')).toBe(false);
});
