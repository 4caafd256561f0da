/** Alerts and dashboard ask only for what the service tells, by the labels and values that it has. */
import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { beforeAll, describe, expect, test } from 'vitest';
import { parse, stringify } from 'yaml';
import { pageNamed } from '../docs/pages.ts';
import { codesIn, rowsUnder } from '../docs/tables.ts';
import { FIGURES, fullReading, typesIn } from '../support/metrics.ts';
import { hasProgram } from '../support/programs.ts';
import { makeTemporaryDirectory } from '../support/temporary-directory.ts';

const ROOT = fileURLToPath(new URL('../..', import.meta.url));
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
  text = await fullReading();
  types = typesIn(text);
});

/** Name → the values that each label has. */
function labelsOf(name) {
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

  test('asks for metrics that there are', () => {
    expect(selectors.length).toBeGreaterThan(0);
    const unknown = selectors.filter(
      ({ name }) => !types.has(name) && types.get(name.replace(/_(?:bucket|sum|count)$/, '')) !== 'histogram',
    );
    expect(unknown).toEqual([]);
  });

  test('by labels and values that they have', () => {
    for (const { name, by } of selectors) {
      const labels = labelsOf(name);
      for (const [, label, operator, value] of by.matchAll(/(\w+)(=~|!=|=)"([^"]*)"/g)) {
        expect([...labels.keys()], name).toContain(label);
        if (operator !== '=~') expect([...labels.get(label)], `${name} ${label}`).toContain(value);
      }
    }
    const grouped = [...expr.matchAll(/by \(([^)]*)\)/g)].flatMap(([, list]) => list.split(', '));
    const known = new Set(['instance', ...selectors.flatMap(({ name }) => [...labelsOf(name).keys()])]);
    expect(grouped.filter((label) => !known.has(label))).toEqual([]);
  });
});

test('the manual has a row for each metric of our own, with its labels', () => {
  const own = [...types.keys()].filter((name) => !/^lockstep_(?:nodejs|process)_/.test(name));
  const rows = rowsUnder(pageNamed('operation.md'), 'metric');
  expect(new Set(codesIn(rows))).toEqual(new Set(own));
  for (const [name, labels] of rows) {
    const sample = name.replaceAll('`', '') + (types.get(name.replaceAll('`', '')) === 'histogram' ? '_sum' : '');
    expect([...labelsOf(sample).keys()].join(', '), name).toBe(labels);
  }
});

test('each alert leads into the manual, which has a row for it', () => {
  const page = read('docs/operation.md');
  for (const { alert, annotations } of rules) {
    expect(annotations.runbook).toBe('docs/operation.md#alerts');
    expect(page).toContain(`| \`${alert}\` |`);
  }
});

describe.skipIf(!hasProgram('promtool'))('Prometheus itself', () => {
  const promtool = (...args) => {
    const { status, stdout, stderr } = spawnSync('promtool', args, { cwd: ROOT, encoding: 'utf8' });
    return { status, said: status === 0 ? '' : `${stdout}${stderr}` };
  };

  test('fires each alert when it should, and none while all is well', () => {
    expect(promtool('test', 'rules', 'test/deploy/alerts.yaml')).toEqual({ status: 0, said: '' });
    const { tests } = parse(read('test/deploy/alerts.yaml'));
    const fired = tests.flatMap((one) => one.alert_rule_test).filter((one) => one.exp_alerts !== undefined);
    expect(new Set(fired.map(({ alertname }) => alertname))).toEqual(new Set(rules.map(({ alert }) => alert)));
  });

  test('understands every query of the dashboard', () => {
    const folder = makeTemporaryDirectory();
    try {
      const filled = (expr) => expr.replace(/\$__\w+/g, '5m').replaceAll('$cluster', FIGURES.clusters[0].name);
      const asked = queries.map(({ expr }, index) => ({ record: `query_${index}`, expr: filled(expr) }));
      const file = join(folder.path, 'rules.yaml');
      writeFileSync(file, stringify({ groups: [{ name: 'dashboard', rules: asked }] }));
      expect(promtool('check', 'rules', file)).toEqual({ status: 0, said: '' });
    } finally {
      folder.remove();
    }
  });

  test('takes the lines of the manual', () => {
    const [sample] = pageNamed('operation.md').blocks.filter(({ marks }) => marks.includes('for=prometheus'));
    const folder = makeTemporaryDirectory();
    try {
      const file = join(folder.path, 'prometheus.yaml');
      writeFileSync(file, sample.text);
      expect(promtool('check', 'config', file)).toEqual({ status: 0, said: '' });
    } finally {
      folder.remove();
    }
  });

  test('finds nothing odd in what the service tells', () => {
    const { status, stdout, stderr } = spawnSync('promtool', ['check', 'metrics'], { input: text, encoding: 'utf8' });
    // The names of Node.js's own metrics are those of the library.
    const said = `${stdout}${stderr}`.split('\n').filter((line) => line !== '' && !line.startsWith('lockstep_nodejs_'));
    expect({ status: status === 0 || status === 3 ? 'read' : status, said }).toEqual({ status: 'read', said: [] });
  });
});
