import { describe, expect, test } from 'vitest';
import { formatConfigProblems } from '../../src/config/problem.ts';
import { loadErrors, goodYaml, load, requireConfig } from './support.ts';

const BOT = 'xoxb-1234567890-abcdefghij';
const APP = 'xapp-1-A0123456789-abcdef';
const SIGNING = '8f742231b10e8888abcd990a1b2c85a5';
const DISCORD = 'MTEyMjMzNDQ1NTY2Nzc4ODk5.GabcdE.abcdefghijklmnopqrstuvwxyz012345';

describe('.env and environment variables', () => {
  test('tokens are read from .env, and every secret is registered for log redaction', () => {
    const dotEnv = `SLACK_BOT_TOKEN=${BOT}\nSLACK_APP_TOKEN="${APP}"\nDISCORD_BOT_TOKEN=${DISCORD}\nDISCORD_GUILD_ID=123456\n`;
    const config = requireConfig({ dotEnv });
    expect(config.slack).toEqual({ botToken: BOT, receive: { kind: 'socket', appToken: APP } });
    expect(config.discord).toEqual({ token: DISCORD, guildId: '123456' });
    expect(config.secrets).toEqual([BOT, APP, DISCORD]);
  });

  test("a signing secret and a port select Slack's HTTP mode", () => {
    const config = requireConfig({
      dotEnv: `SLACK_BOT_TOKEN=${BOT}\nSLACK_SIGNING_SECRET=${SIGNING}\nSLACK_PORT=3000\n`,
    });
    expect(config.slack).toEqual({
      botToken: BOT,
      receive: { kind: 'http', signingSecret: SIGNING, port: 3000, host: '127.0.0.1' },
    });
    expect(config.secrets).toEqual([BOT, SIGNING]);
  });

  test('incomplete or conflicting Slack settings are reported with all their errors', () => {
    expect(loadErrors({ dotEnv: `SLACK_BOT_TOKEN=${BOT}\nSLACK_SIGNING_SECRET=short\n` })).toEqual([
      '1 SLACK_BOT_TOKEN: SLACK_BOT_TOKEN is set, but SLACK_PORT is not.',
      '2 SLACK_SIGNING_SECRET: This is not a valid signing secret.',
    ]);
    expect(loadErrors({ dotEnv: 'SLACK_PORT=70000\n' })).toEqual([
      '1 SLACK_PORT: "70000" is not a valid port.',
      '1 SLACK_PORT: SLACK_PORT is set, but SLACK_BOT_TOKEN is not.',
      '1 SLACK_PORT: SLACK_PORT is set, but SLACK_SIGNING_SECRET is not.',
    ]);
    const both = `SLACK_BOT_TOKEN=${BOT}\nSLACK_APP_TOKEN=${APP}\nSLACK_SIGNING_SECRET=${SIGNING}\nSLACK_PORT=3000\n`;
    expect(loadErrors({ dotEnv: both })).toEqual([
      expect.stringMatching(/^2 SLACK_APP_TOKEN: .*both Socket Mode .*HTTP/),
    ]);
  });

  test('swapped and truncated tokens get specific errors', () => {
    expect(loadErrors({ dotEnv: `SLACK_BOT_TOKEN=${APP}\nSLACK_APP_TOKEN=${BOT}\n` })).toEqual([
      expect.stringMatching(/^1 SLACK_BOT_TOKEN: .*xapp-.*swapped/),
      expect.stringMatching(/^2 SLACK_APP_TOKEN: .*xoxb-.*swapped/),
    ]);
    expect(loadErrors({ dotEnv: `SLACK_BOT_TOKEN=xoxb-12345\nSLACK_APP_TOKEN=${APP}\n` })).toEqual([
      expect.stringMatching(/^1 SLACK_BOT_TOKEN: .*too short/),
    ]);
  });

  test('the standard proxy variables are read in either case, and the proxy password is registered as a secret', () => {
    const env = { https_proxy: 'http://bot:p%40ss@proxy.corp:3128/', NO_PROXY: 'corp, .internal' };
    const config = requireConfig({ env, dotEnv: 'HTTPS_PROXY=http://other:80\n' });
    const proxy = { url: 'http://proxy.corp:3128', login: 'bot:p@ss', except: ['corp', '.internal'] };
    expect([config.proxy, config.secrets]).toEqual([proxy, ['p@ss']]);
    expect(requireConfig({ dotEnv: 'HTTPS_PROXY=proxy.corp:3128\n' }).proxy?.url).toBe('http://proxy.corp:3128');
    const unsupported = requireConfig({ env: { HTTPS_PROXY: 'socks5://proxy.corp:1080' } });
    expect([unsupported.proxy, unsupported.warnings.map(({ where }) => where)]).toEqual([null, ['HTTPS_PROXY']]);
    expect(requireConfig({}).proxy).toBeNull();
  });

  test('the environment overrides .env', () => {
    const config = requireConfig({ dotEnv: 'LOCKSTEP_LOG_LEVEL=warn\n', env: { LOCKSTEP_LOG_LEVEL: 'debug' } });
    expect(config.logLevel).toBe('debug');
  });

  test('errors in .env and clusters.yaml are reported together', () => {
    const dotEnv =
      '# tokens\nSLACK_BOT_TOKN=x\nLOCKSTEP_LOG_LEVEL=loud\nnonsense\nSLACK_APP_TOKEN=xapp\nLOCKSTEP_FOO=1\nPATH=/bin\n';
    expect(loadErrors({ dotEnv, yaml: goodYaml({ 15: '      required: 0' }) })).toEqual([
      '2 SLACK_BOT_TOKN: Unknown variable.',
      '3 LOCKSTEP_LOG_LEVEL: "loud" is not a valid log level.',
      '4 : This line is neither NAME=value nor a comment.',
      '5 SLACK_APP_TOKEN: This is not a valid xapp- token.',
      '5 SLACK_APP_TOKEN: SLACK_APP_TOKEN is set, but SLACK_BOT_TOKEN is not.',
      '6 LOCKSTEP_FOO: Unknown variable.',
      '15 clusters.prod.approvals.required: Expected an integer from 1 to 10, but found 0.',
    ]);
  });

  test('the webhook has no extra events by default, and an unknown one is refused', () => {
    const setting = (value: string) => ({ dotEnv: `LOCKSTEP_WEBHOOK_EXTRA_EVENTS=${value}\n` });
    expect(requireConfig({}).webhookExtraEvents).toEqual([]);
    expect(requireConfig(setting('run.started, run.scheduled')).webhookExtraEvents).toEqual([
      'run.started',
      'run.scheduled',
    ]);
    expect(loadErrors(setting('run.started,run.ended'))).toEqual([
      '1 LOCKSTEP_WEBHOOK_EXTRA_EVENTS: "run.ended" is not an extra event of the webhook.',
    ]);
  });

  test('an invalid token never appears in an error message', () => {
    const result = load({ dotEnv: 'SLACK_BOT_TOKEN=hunter2hunter2\nDISCORD_BOT_TOKEN=hunter2hunter2\n' });
    expect(result.ok).toBe(false);
    expect(JSON.stringify(result)).not.toContain('hunter2');
  });

  test('a duplicate variable and an unclosed quote are reported', () => {
    expect(loadErrors({ dotEnv: 'A=1\nB="x"\n\n\nA=2\nC="open\nD=1\n' })).toEqual([
      '5 A: This is already defined on line 1.',
      '6 C: This value has an unclosed quote.',
    ]);
  });

  test('a .env file that other users can read causes a warning', () => {
    const files = { '/etc/lockstep/.env': { text: 'LOCKSTEP_LOG_LEVEL=info\n', mode: 0o644 } };
    expect(requireConfig({ files }).warnings.map((warning) => warning.next)).toEqual([
      'Run chmod 600 /etc/lockstep/.env',
    ]);
  });

  test('an explicitly named .env file must exist, but the default one is optional', () => {
    expect(loadErrors({})).toEqual([]);
    expect(loadErrors({ options: { envFile: 'other.env' } })).toEqual(['- : File not found.']);
  });

  test('a channel without a token for its platform causes a warning', () => {
    const config = requireConfig({ yaml: goodYaml({ 16: '    channels: {slack: C0123456789}' }) });
    expect(config.warnings.map((warning) => warning.where)).toEqual(['clusters.prod.channels']);
  });
});

describe('file locations', () => {
  test('clusters.yaml comes from the command line, then LOCKSTEP_CONFIG, then the working directory', () => {
    const files = { '/a.yaml': { text: goodYaml() }, '/home/op/b.yaml': { text: goodYaml() } };
    const resolveWith = (env: Record<string, string>, clustersPath?: string) =>
      requireConfig({ yaml: goodYaml(), files, env, options: clustersPath === undefined ? {} : { clustersPath } })
        .clustersPath;
    expect(resolveWith({}, '../../a.yaml')).toBe('/a.yaml');
    expect(resolveWith({ LOCKSTEP_CONFIG: '/a.yaml' }, '/home/op/b.yaml')).toBe('/home/op/b.yaml');
    expect(resolveWith({ LOCKSTEP_CONFIG: '~/b.yaml' })).toBe('/home/op/b.yaml');
    expect(resolveWith({})).toBe('/etc/lockstep/clusters.yaml');
  });

  test('the error for a missing clusters.yaml names the command that creates it', () => {
    const result = load({ options: { clusters: 'required', clustersPath: 'mine.yaml' } });
    expect(result.ok ? '' : formatConfigProblems(result.error)).toMatch(
      /^mine\.yaml: error: File not found\. Create it with "lockstep init USER@MEMBER", .*--config or LOCKSTEP_CONFIG\.\n$/,
    );
  });

  test('the data directory comes from the command line, then LOCKSTEP_DATA, then the XDG state directory', () => {
    const resolveWith = (env: Record<string, string>, dataDir?: string) =>
      requireConfig({ env, options: dataDir === undefined ? {} : { dataDir } }).dataDir;
    expect(resolveWith({ LOCKSTEP_DATA: '/x' }, 'data')).toBe('/etc/lockstep/data');
    expect(resolveWith({ LOCKSTEP_DATA: '~/data', XDG_STATE_HOME: '/state' })).toBe('/home/op/data');
    expect(resolveWith({ XDG_STATE_HOME: '/state' })).toBe('/state/lockstep');
    expect(resolveWith({ XDG_STATE_HOME: 'relative' })).toBe('/home/op/.local/state/lockstep');
    expect(loadErrors({ env: { LOCKSTEP_DATA: '~bob/x' } })).toHaveLength(1);
  });
});

test('errors are printed one per line, sorted by file and line, without escape sequences', () => {
  const result = load({
    yaml: goodYaml({ 7: '      "us\\u001b[31mer": x', 12: '      operators: [al]' }),
    dotEnv: 'x\n',
  });
  const lines = result.ok ? [] : formatConfigProblems(result.error).trimEnd().split('\n');
  expect(lines.map((line) => line.split(': ')[0])).toEqual([
    '.env:1',
    'clusters.yaml:6',
    'clusters.yaml:7',
    'clusters.yaml:12',
  ]);
  expect(lines.join('')).not.toContain('\u001b');
});
