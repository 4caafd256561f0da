import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { redactLines, redactProse, redactSecrets } from '../../src/domain/common/redact-secrets.ts';

test.each([
  ['url="/1.0/operations/1/websocket?secret=abc123&x=1"', 'url="/1.0/operations/1/websocket?secret=[redacted]&x=1"'],
  ['core.trust_password="two words" next=1', 'core.trust_password=[redacted] next=1'],
  ['{"cluster_token": "abc", "name": "m4"}', '{"cluster_token": [redacted], "name": "m4"}'],
  ['err="bad {\\"maas.api.key\\":\\"a:b c\\"} here"', 'err="bad {\\"maas.api.key\\":[redacted]} here"'],
  ['Invalid token eyJzZXJ2ZXJfbmFtZSI6Im00IiwiZmluZ2VycHJpbnQi== given', 'Invalid token [redacted] given'],
  ['Get "https://ada:hunter2@proxy:3128/"', 'Get "https://ada:[redacted]@proxy:3128/"'],
  ['Authorization: Bearer 0123456789abcdefghij', 'Authorization: Bearer [redacted]'],
  ['Failed to run: rbd --key AQBx== --id admin', 'Failed to run: rbd --key [redacted] --id admin'],
  ['a -----BEGIN EC PRIVATE KEY-----\\nMIGk\\n-----END EC PRIVATE KEY----- b', 'a [redacted] b'],
  ['environment="map[DB:hunter2 TERM:xterm]" project=shop', 'environment=[redacted] project=shop'],
  ['header "Bearer s3cret" rejected', 'header "Bearer [redacted]" rejected'],
  ['join failed, token: s3cr3tT0ken', 'join failed, token: [redacted]'],
  ['lxc config set core.trust_password hunter2', 'lxc config set core.trust_password [redacted]'],
  ['config="map[powerflex.user.password:hunter2 size:1]"', 'config="map[powerflex.user.password:[redacted] size:1]"'],
  [`key = AQ${'Bx1/'.repeat(9)}==`, 'key = [redacted]'],
  ['GET /b/o?X-Amz-Signature=0a1b2c&x=1', 'GET /b/o?X-Amz-Signature=[redacted]&x=1'],
  ['mc admin user svcacct add --secret-key hunter2 --json', 'mc admin user svcacct add --secret-key [redacted] --json'],
  ['mc alias set b1 http://127.0.0.1:9000 admin hunter2', 'mc alias set b1 http://127.0.0.1:9000 admin [redacted]'],
  ['config="map[environment.DB:hunter2 size:1]"', 'config="map[environment.DB:[redacted] size:1]"'],
  ['config="map[bgp.peers.a.key:hunter2 size:1]"', 'config="map[bgp.peers.a.key:[redacted] size:1]"'],
  [
    'config="map[cloud-init.user-data:#cloud-config\\nchpasswd: hunter2]" project=shop',
    'config="map[cloud-init.user-data:[redacted]" project=shop',
  ],
  ['BMC password is Hunter2abc (user admin)', 'BMC password is [redacted] (user admin)'],
  ['the password for m1 is now Hunter2abc', 'the password for m1 is now [redacted]'],
  ['ipmitool -U admin -P hunter2 power on', 'ipmitool -U admin -P [redacted] power on'],
  ['user admin, pw Hunter2abc', 'user admin, pw [redacted]'],
  ['sudo: a password is required on 10.0.0.1', 'sudo: a password is required on 10.0.0.1'],
  ['password: hunter2', 'password: [redacted]'],
  ['secret="cut in the mid', 'secret=[redacted]'],
  ['BMC login is root/Sommer2026!', 'BMC login is root/[redacted]'],
  ['mysql -u root -pswordfish shop', 'mysql -u root -p[redacted] shop'],
  ['mysqldump -pS3cr&t shop', 'mysqldump -p[redacted] shop'],
  ['curl -sk -u ada:swordfish https://bmc/', 'curl -sk -u ada:[redacted] https://bmc/'],
  ['sshpass -p swordfish ssh m1', 'sshpass -p [redacted] ssh m1'],
  ["sshpass -p 'two words' scp a m1:", 'sshpass -p [redacted] scp a m1:'],
  ['ipmitool -H bmc1 -U admin -P admin power on', 'ipmitool -H bmc1 -U admin -P [redacted] power on'],
  [`the bot has xoxb-${'1234-'.repeat(3)}abcDEF now`, 'the bot has [redacted] now'],
  [
    'I ran `lxc config set core.trust_password swordfish` on m1',
    'I ran `lxc config set core.trust_password [redacted]` on m1',
  ],
  ['lxc storage set flex powerflex.user.password hunter2', 'lxc storage set flex powerflex.user.password [redacted]'],
  ['lxc remote add prod m1 --password swordfish', 'lxc remote add prod m1 --password [redacted]'],
  ['export DB_PASSWORD=swordfish first', 'export DB_PASSWORD=[redacted] first'],
  [`the token is ghp_${'aB3'.repeat(12)}`, 'the token is [redacted]'],
  [`vault login hvs.${'aB3'.repeat(12)}`, 'vault login [redacted]'],
  [
    `https://hooks.slack.com/services/T0/B0/${'aB3'.repeat(8)} failed`,
    'https://hooks.slack.com/services/[redacted] failed',
  ],
  [`pro attach C1${'aB3'.repeat(9)}`, 'pro attach [redacted]'],
  ['echo "root:swordfish" | chpasswd', 'echo "root:[redacted]" | chpasswd'],
  ['{“password”: “swordfish”}', '{“password”: [redacted]}'],
  ['https://ada:p@ss9Wx1@proxy:3128', 'https://ada:[redacted]@proxy:3128'],
  ['the password is hunter2', 'the password is [redacted]'],
  ['I changed the password to Hunter2abc today', 'I changed the password to [redacted] today'],
])('redacts %s', (text, expected) => {
  expect(redactSecrets(text)).toBe(expected);
  expect(redactProse(text)).toBe(expected);
  expect(redactProse(expected)).toBe(expected);
});

const SENTENCES = readFileSync(new URL('ordinary-sentences.txt', import.meta.url), 'utf8').trim();

test.each([...SENTENCES.split('\n'), SENTENCES])('keeps what a person has written: %s', (sentence) => {
  expect(redactProse(sentence)).toBe(sentence);
});

test.each([
  'env=hunter',
  'password: swordfish',
  'client_secret: swordfish',
  'token_value=swordfish',
  'lxc config set core.trust_password swordfish: exit 1',
])('redacts %s only in a log line', (text) => {
  expect(redactSecrets(text)).toContain('[redacted]');
  expect(redactProse(text)).toBe(text);
});

test.each([
  'level=warning msg="Bad trust password" ip="10.0.0.9:41234"',
  'Bearer token is missing',
  'Failed rendering user-data: no such file or directory',
  'Invalid token: Not found',
  'core.trust_password is deprecated',
  'ab'.repeat(32),
  'Failed removing expired token: context deadline exceeded',
  `Put "https://10.0.0.3:8443/internal/database": fingerprint=${'ab'.repeat(32)}`,
  'open /var/snap/lxd/common/lxd/cluster.key: no such file or directory',
])('keeps %s', (text) => {
  expect(redactSecrets(text)).toBe(text);
});

const KEY = [
  '-----BEGIN EC PRIVATE KEY-----',
  'MIGk'.repeat(16),
  'Started a session',
  'c2hvcnQ=',
  '-----END EC PRIVATE KEY-----',
];

test.each([
  ['a whole key', KEY],
  ['a key without its start', KEY.slice(1)],
  ['a key without its end', KEY.slice(0, -1)],
])('redacts %s that spans several lines, and keeps a line in between', (_, lines) => {
  const shown = redactLines(lines);
  expect(shown.join('\n')).not.toMatch(/MIGk|c2hvcnQ/);
  expect(shown).toContain('Started a session');
});

test('keeps a single word after a key has ended', () => {
  expect(redactLines([...KEY, 'Stopping']).at(-1)).toBe('Stopping');
});

test.each([
  ['a whole key', KEY.toSpliced(2, 1)],
  ['a key without its end', KEY.slice(0, 2)],
])('redacts %s in a note, and keeps the text after it', (_, lines) => {
  expect(redactProse(['The key:', ...lines, 'Rotate it.'].join('\n'))).toBe('The key:\n[redacted]\nRotate it.');
});
