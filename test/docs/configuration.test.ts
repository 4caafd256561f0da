/** The samples of `clusters.yaml` are read by the product, and the page's tables say what its reader knows: keys, bounds, defaults. */
import { describe, expect, test } from 'vitest';
import { parse, stringify } from 'yaml';
import { VARIABLES } from '../../src/config/variables.ts';
import { load, requireConfig } from '../config/support.ts';
import { pageNamed, PAGES } from './pages.ts';
import { codesIn, rowsUnder } from './tables.ts';

const PAGE = pageNamed('configuration.md');
const samples = PAGES.flatMap(({ blocks }) => blocks).filter(
  ({ language, marks }) => language === 'yaml' && !marks.includes('for=prometheus'),
);

test.each(samples.map((sample) => [`${sample.page}:${sample.line}`, sample]))(
  '%s is a configuration',
  (_, { marks, text }) => {
    const config = requireConfig({ yaml: marks.includes('part=cluster') ? withCluster(parse(text)) : text });
    expect(config.clusters).toHaveLength(1);
  },
);

/** A cluster that can be read, with these keys besides. */
function withCluster(keys) {
  const ssh = { user: 'ops', key: '~/.ssh/lockstep', knownHosts: '~/.ssh/known_hosts', ...keys.ssh };
  const members = [{ name: 'm1', host: '10.0.0.1', ...keys.members }];
  return stringify({ clusters: { prod: { ...keys, ssh, members } } });
}

/** Headings of the page, and the section of a cluster that each is about. */
const SECTIONS = ['members', 'ssh', 'channels', 'roles', 'approvals', 'changeWindow', 'backups', 'watch'];
const NEEDED = { changeWindow: { from: '01:00', to: '05:00' }, watch: { every: '60s' } };

function problemsOf(section, key, value) {
  const loaded = load({ yaml: withCluster({ [section]: { ...NEEDED[section], [key]: value } }) });
  return loaded.ok ? [] : loaded.error.filter(({ where }) => where.endsWith(`.${key}`) || where === key);
}

const knownKeys = (next) => /^Known here: (.*)\.$/.exec(next)?.[1]?.split(', ').toSorted();

describe('the tables of the page about configuration', () => {
  test.each(SECTIONS)('have every key of %s, and none that is unknown', (section) => {
    const [problem] = problemsOf(section, 'qqqqqqqqqqqq', 1);
    expect(codesIn(rowsUnder(PAGE, 'key', section)).toSorted()).toEqual(knownKeys(problem.next));
  });

  test('have every key of a cluster and of the file', () => {
    const inCluster = load({ yaml: withCluster({ qqqqqqqqqqqq: 1 }) });
    expect(codesIn(rowsUnder(PAGE, 'key', 'One cluster')).toSorted()).toEqual(knownKeys(inCluster.error[0].next));
    const inFile = load({ yaml: `qqqqqqqqqqqq: 1\n${withCluster({})}` });
    expect(codesIn(rowsUnder(PAGE, 'key', 'The whole file')).toSorted()).toEqual(knownKeys(inFile.error[0].next));
  });

  const rows = SECTIONS.flatMap((section) =>
    rowsUnder(PAGE, 'key', section).map(([key, takes, fallback]) => ({
      section,
      key: key.replaceAll('`', ''),
      bounds: /^(\d+\w*) to (\d+\w*)$/.exec(takes)?.[0],
      fallback: /^`(.*)`$/.exec(fallback)?.[1],
    })),
  );

  test.each(rows.filter(({ bounds }) => bounds !== undefined))(
    '$section.$key takes $bounds',
    ({ section, key, bounds }) => {
      const [problem] = problemsOf(section, key, 'neither');
      expect(`${problem.text} ${problem.next}`).toContain(`from ${bounds}`);
    },
  );

  test.each(rows.filter(({ fallback }) => fallback !== undefined))(
    '$section.$key is $fallback when it is left out',
    ({ section, key, fallback }) => {
      const without = requireConfig({ yaml: withCluster({ [section]: { ...NEEDED[section] } }) });
      const named = requireConfig({ yaml: withCluster({ [section]: { ...NEEDED[section], [key]: parse(fallback) } }) });
      expect(named.clusters).toEqual(without.clusters);
    },
  );

  test('have every variable', () => {
    expect(codesIn(rowsUnder(PAGE, 'variable')).toSorted()).toEqual([...VARIABLES].toSorted());
  });
});
