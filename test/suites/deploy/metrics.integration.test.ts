/**
 * Checks that the alert rules and the dashboard query only metrics, labels and label values that the service exposes.
 */
import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { beforeAll, describe, expect, test } from 'vitest';
import { parse, stringify } from 'yaml';
import { requirePage } from '../docs/pages.ts';
import { listFirstColumnCodes, findTableRows } from '../docs/tables.ts';
import { SAMPLE_METRICS, renderSampleMetrics, parseMetricTypes } from '../../support/records/metrics.ts';
import { hasProgram } from '../../support/runner/programs.ts';
import { makeTemporaryDirectory } from '../../support/system/temporary-directory.ts';

const ROOT = fileURLToPath(new URL('../../..', import.meta.url));
const read = (name) => readFileSync(join(ROOT, name), 'utf8');
const rules = parse(read('deploy/prometheus-rules.yaml')).groups.flatMap((group) => group.rules);
const dashboard = JSON.parse(read('deploy/grafana-dashboard.json'));
const queries = [
  ...rules.map(({ alert, expr }) => ({ name: alert, expr })),
  ...dashboard.panels.flatMap(({ title, targets }) => targets.map(({ expr }) => ({ name: title, expr }))),
];

let text = '';
let types = new Map();
beforeAll(async () => {
  text = await renderSampleMetrics();
  types = parseMetricTypes(text);
});

/** Returns the exposed values of each label of a metric. */
function getLabelValues(name) {
  const found = new Map();
  for (const [, labels] of text.matchAll(new RegExp(`^${name}\\{(.*)\\} `, 'gm'))) {
    for (const [, label, value] of labels.matchAll(/(\w+)="([^"]*)"/g)) {
      found.set(label, (found.get(label) ?? new Set()).add(value));
    }
  }
  return found;
}

describe.each(queries)('$name: $expr', ({ expr }) => {
  const selectors = [...expr.matchAll(/\b(lockstep_\w+)(?:\{([^}]*)\})?/g)].map(([, name, by = '']) => ({ name, by }));

  test('queries only metrics that exist', () => {
    expect(selectors.length).toBeGreaterThan(0);
    const unknown = selectors.filter(
      ({ name }) => !types.has(name) && types.get(name.replace(/_(?:bucket|sum|count)$/, '')) !== 'histogram',
    );
    expect(unknown).toEqual([]);
  });

  test('uses only labels and label values that exist', () => {
    for (const { name, by } of selectors) {
      const labels = getLabelValues(name);
      for (const [, label, operator, value] of by.matchAll(/(\w+)(=~|!=|=)"([^"]*)"/g)) {
        expect([...labels.keys()], name).toContain(label);
        if (operator !== '=~') expect([...labels.get(label)], `${name} ${label}`).toContain(value);
      }
    }
    const grouped = [...expr.matchAll(/by \(([^)]*)\)/g)].flatMap(([, list]) => list.split(', '));
    const knownLabels = new Set(['instance', ...selectors.flatMap(({ name }) => [...getLabelValues(name).keys()])]);
    expect(grouped.filter((label) => !knownLabels.has(label))).toEqual([]);
  });
});

test('the docs list every Lockstep metric with its labels', () => {
  const own = [...types.keys()].filter((name) => !/^lockstep_(?:nodejs|process)_/.test(name));
  const rows = findTableRows(requirePage('integrations.md'), 'metric');
  expect(new Set(listFirstColumnCodes(rows))).toEqual(new Set(own));
  for (const [name, labels] of rows) {
    const sample = name.replaceAll('`', '') + (types.get(name.replaceAll('`', '')) === 'histogram' ? '_sum' : '');
    expect([...getLabelValues(sample).keys()].join(', '), name).toBe(labels);
  }
});

test('each alert links to the docs and is listed there', () => {
  const page = read('docs/operation.md');
  for (const { alert, annotations } of rules) {
    expect(annotations.runbook).toBe('docs/operation.md#alerts');
    expect(page).toContain(`| \`${alert}\` |`);
  }
});

describe.skipIf(!hasProgram('promtool'))('promtool', () => {
  const promtool = (...args) => {
    const { status, stdout, stderr } = spawnSync('promtool', args, { cwd: ROOT, encoding: 'utf8' });
    return { status, output: status === 0 ? '' : `${stdout}${stderr}` };
  };

  test('fires each alert under its condition, and none for a healthy system', () => {
    expect(promtool('test', 'rules', 'test/suites/deploy/alerts.yaml')).toEqual({ status: 0, output: '' });
    const { tests } = parse(read('test/suites/deploy/alerts.yaml'));
    const fired = tests.flatMap((one) => one.alert_rule_test).filter((one) => one.exp_alerts !== undefined);
    expect(new Set(fired.map(({ alertname }) => alertname))).toEqual(new Set(rules.map(({ alert }) => alert)));
  });

  test('accepts every dashboard query', () => {
    const folder = makeTemporaryDirectory();
    try {
      const fillVariables = (expr) =>
        expr.replace(/\$__\w+/g, '5m').replaceAll('$cluster', SAMPLE_METRICS.clusters[0].name);
      const recordingRules = queries.map(({ expr }, index) => ({
        record: `query_${index}`,
        expr: fillVariables(expr),
      }));
      const file = join(folder.path, 'rules.yaml');
      writeFileSync(file, stringify({ groups: [{ name: 'dashboard', rules: recordingRules }] }));
      expect(promtool('check', 'rules', file)).toEqual({ status: 0, output: '' });
    } finally {
      folder.remove();
    }
  });

  test('accepts the sample configuration from the docs', () => {
    const [sample] = requirePage('integrations.md').blocks.filter(({ marks }) => marks.includes('for=prometheus'));
    const folder = makeTemporaryDirectory();
    try {
      const file = join(folder.path, 'prometheus.yaml');
      writeFileSync(file, sample.text);
      expect(promtool('check', 'config', file)).toEqual({ status: 0, output: '' });
    } finally {
      folder.remove();
    }
  });

  test('reports no lint problems in the exposed metrics', () => {
    const { status, stdout, stderr } = spawnSync('promtool', ['check', 'metrics'], { input: text, encoding: 'utf8' });
    // Ignore the Node.js runtime metrics, which prom-client names.
    const problems = `${stdout}${stderr}`
      .split('\n')
      .filter((line) => line !== '' && !line.startsWith('lockstep_nodejs_'));
    expect({ status: status === 0 || status === 3 ? 'read' : status, problems }).toEqual({
      status: 'read',
      problems: [],
    });
  });
});
