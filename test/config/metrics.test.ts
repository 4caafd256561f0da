import { expect, test } from 'vitest';
import { loadErrors, requireConfig } from './support.ts';

const metricsFor = (dotEnv) => requireConfig({ dotEnv }).metrics;

test('metrics are served only if a port is set, and on the loopback interface by default', () => {
  expect(metricsFor('LOCKSTEP_METRICS_HOST=0.0.0.0\n')).toBeNull();
  expect(metricsFor('LOCKSTEP_METRICS_PORT=9464\n')).toEqual({ port: 9464, host: '127.0.0.1' });
  expect(metricsFor('LOCKSTEP_METRICS_PORT=9464\nLOCKSTEP_METRICS_HOST=::\n')).toEqual({ port: 9464, host: '::' });
});

test('an invalid port and a port already used for Slack are refused', () => {
  expect(loadErrors({ dotEnv: 'LOCKSTEP_METRICS_PORT=metrics\n' })).toEqual([
    '1 LOCKSTEP_METRICS_PORT: "metrics" is not a valid port.',
  ]);
  const slack = `SLACK_BOT_TOKEN=xoxb-1234567890-abc\nSLACK_SIGNING_SECRET=${'a'.repeat(32)}\nSLACK_PORT=3000\n`;
  expect(loadErrors({ dotEnv: `${slack}LOCKSTEP_METRICS_PORT=3000\n` })).toEqual([
    '4 LOCKSTEP_METRICS_PORT: Port 3000 is also used by SLACK_PORT.',
  ]);
});
