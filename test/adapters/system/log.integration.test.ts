import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import { createLog, type LogLevel, type RedactingLog } from '../../../src/adapters/system/log.ts';

function createCapturingLog(level: LogLevel = 'debug'): { readonly log: RedactingLog; readonly lines: string[] } {
  const lines: string[] = [];
  return { log: createLog({ level, write: (line) => lines.push(line) }), lines };
}

function parse(line: string | undefined): Record<string, unknown> {
  const value: unknown = JSON.parse(line ?? '');
  if (!isRecord(value)) throw new Error(`not an object: ${line ?? ''}`);
  return value;
}

function isRecord(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null;
}

describe('the log', () => {
  test('writes each message as one JSON line with its level, time and fields', () => {
    const { log, lines } = createCapturingLog();
    log.info('probe finished', { cluster: 'prod', members: 3, ok: true });
    expect(lines).toHaveLength(1);
    expect(parse(lines[0])).toMatchObject({
      level: 'info',
      msg: 'probe finished',
      cluster: 'prod',
      members: 3,
      ok: true,
    });
    expect(parse(lines[0])['time']).toMatch(/^\d{4}-\d\d-\d\dT[\d:.]+Z$/);
  });

  test('keeps an entry on one line when a field contains a newline', () => {
    const { log, lines } = createCapturingLog();
    log.warn('odd', { text: 'a\nb' });
    expect(lines[0]?.trimEnd()).not.toContain('\n');
  });

  test('omits messages below the configured level', () => {
    const { log, lines } = createCapturingLog('warn');
    log.debug('no');
    log.info('no');
    log.warn('yes');
    expect(lines.map((line) => parse(line)['msg'])).toEqual(['yes']);
  });

  test('adds the fields of a child logger to every line', () => {
    const { log, lines } = createCapturingLog();
    log.child({ run: 'raaaaaa' }).child({ step: 's' }).error('failed');
    expect(parse(lines[0])).toMatchObject({ run: 'raaaaaa', step: 's', level: 'error' });
  });

  test('records an error with its chain of causes', () => {
    const { log, lines } = createCapturingLog();
    log.error('broken', {}, new Error('outer', { cause: new TypeError('inner') }));
    expect(parse(lines[0])['error']).toBe('Error: outer <- TypeError: inner');
    log.error('broken', {}, 'a word');
    expect(parse(lines[1])['error']).toBe('a word');
  });

  test('truncates values to about 2 kB', () => {
    const { log, lines } = createCapturingLog();
    log.info('long', { output: 'x'.repeat(5000) });
    expect(String(parse(lines[0])['output']).length).toBeLessThan(2100);
  });

  test.each([
    ['in a field', (log: RedactingLog, secret: string) => log.info('x', { token: secret })],
    ['in a message', (log: RedactingLog, secret: string) => log.info(`bad ${secret}`)],
    ['in an error', (log: RedactingLog, secret: string) => log.error('x', {}, new Error(`at ${secret}`))],
    ['in a child logger', (log: RedactingLog, secret: string) => log.child({ token: secret }).warn('x')],
    [
      'in a URL',
      (log: RedactingLog, secret: string) => log.warn('x', { url: `http://h/?t=${encodeURIComponent(secret)}` }),
    ],
  ])('redacts a registered secret %s', (_where, logSecret) => {
    const { log, lines } = createCapturingLog();
    const secret = 'xoxb-"quoted"\\and/slash';
    log.registerSecret(secret);
    logSecret(log, secret);
    expect(lines).toHaveLength(1);
    expect(lines[0]).toContain('[secret]');
    expect(JSON.stringify(parse(lines[0]))).not.toContain('quoted');
  });

  test('redacts a secret that straddles the length limit of a value', () => {
    const { log, lines } = createCapturingLog();
    log.registerSecret('xoxb-0123456789');
    const text = `${'x'.repeat(2040)}xoxb-0123456789`;
    log.child({ text }).error('failed', { output: text }, text);
    expect(lines).toHaveLength(1);
    expect(lines[0]).not.toContain('xoxb');
  });

  test('fully redacts a secret that contains a shorter secret', () => {
    const { log, lines } = createCapturingLog();
    log.registerSecret('abcd');
    log.registerSecret('abcd-efgh');
    log.info('x', { token: 'abcd-efgh' });
    expect(parse(lines[0])['token']).toBe('[secret]');
  });

  test('ignores an empty secret', () => {
    const { log, lines } = createCapturingLog();
    log.registerSecret('');
    log.info('fine');
    expect(parse(lines[0])['msg']).toBe('fine');
  });

  test('writes to stderr and does not crash the process if stderr is closed', () => {
    const path = fileURLToPath(new URL('../../../dist/src/adapters/system/log.js', import.meta.url));
    const script = `import { createLog } from ${JSON.stringify(path)};
      const log = createLog({ level: 'info' });
      for (let n = 0; n < 50; n += 1) log.info('line', { n });
      process.stdout.write('alive');`;
    const argv = ['--input-type=module', '-e', script];
    const open = spawnSync(process.execPath, argv, { encoding: 'utf8' });
    expect(open.stdout).toBe('alive');
    expect(open.stderr.trim().split('\n')).toHaveLength(50);
    const closed = spawnSync('sh', ['-c', 'exec "$@" 2>&1 >&3 3>&- | true', 'sh', process.execPath, ...argv], {
      encoding: 'utf8',
      stdio: ['ignore', 'inherit', 'inherit', 'pipe'],
    });
    expect(String(closed.output[3])).toBe('alive');
  });
});
