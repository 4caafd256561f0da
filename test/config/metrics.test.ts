import { expect, test } from 'vitest';
import { errorsOf, requireConfig } from './support.ts';

const at = (dotEnv) => requireConfig({ dotEnv }).metrics;

test('nothing is served unless a port is named, and then on this machine alone', () => {
  expect(at('LOCKSTEP_METRICS_HOST=0.0.0.0\n')).toBeNull();
  expect(at('LOCKSTEP_METRICS_PORT=9464\n')).toEqual({ port: 9464, host: '127.0.0.1' });
  expect(at('LOCKSTEP_METRICS_PORT=9464\nLOCKSTEP_METRICS_HOST=::\n')).toEqual({ port: 9464, host: '::' });
});

test('what is no port, and one that Slack has already, is named', () => {
  expect(errorsOf({ dotEnv: 'LOCKSTEP_METRICS_PORT=metrics\n' })).toEqual([
    '1 LOCKSTEP_METRICS_PORT: "metrics" is not a port.',
  ]);
  const slack = `SLACK_BOT_TOKEN=xoxb-1234567890-abc\nSLACK_SIGNING_SECRET=${'a'.repeat(32)}\nSLACK_PORT=3000\n`;
  expect(errorsOf({ dotEnv: `${slack}LOCKSTEP_METRICS_PORT=3000\n` })).toEqual([
    '4 LOCKSTEP_METRICS_PORT: SLACK_PORT is 3000 too.',
  ]);
});
