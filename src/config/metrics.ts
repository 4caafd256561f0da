/** Where `/metrics`, `/healthz` and `/readyz` are served: nowhere, unless a port is named. */
import { ENVIRONMENT_FAULTS } from '../messages/configuration/environment.ts';
import type { ConfigProblem } from './problem.ts';
import { OWN_HOST, type Tokens } from './tokens.ts';
import { checkVariable, parseListenHost, parsePort, type Variables } from './variables.ts';

export interface MetricsAddress {
  readonly port: number;
  readonly host: string;
}

export function readMetrics(
  variables: Variables,
  { slack }: Pick<Tokens, 'slack'>,
  problems: ConfigProblem[],
): MetricsAddress | null {
  const port = checkVariable(variables, 'LOCKSTEP_METRICS_PORT', parsePort, problems);
  const host = checkVariable(variables, 'LOCKSTEP_METRICS_HOST', parseListenHost, problems) ?? OWN_HOST;
  if (port === null) return null;
  if (slack?.receive.kind === 'http' && slack.receive.port === port) {
    const { file, line } = variables.get('LOCKSTEP_METRICS_PORT') ?? { file: 'environment', line: null };
    const problem = ENVIRONMENT_FAULTS.samePort(port);
    problems.push({ severity: 'error', file, line, where: 'LOCKSTEP_METRICS_PORT', ...problem });
  }
  return { port, host };
}
