/**
 * Checks that the `clusters.yaml` samples load, and that the tables in `docs/reference/settings.md` match the loader's keys,
 * limits and defaults.
 */
import { describe, expect, test } from 'vitest';
import { parse, stringify } from 'yaml';
import { VARIABLES } from '../../../src/config/variables.ts';
import { load, PRIVATE_KEY, requireConfig } from '../../config/support.ts';
import { requirePage, PAGES } from './pages.ts';
import { listFirstColumnCodes, findTableRows } from './tables.ts';

const PAGE = requirePage('settings.md');
/** The keys that `init` writes. */
const INIT_FILES = {
  '/etc/lockstep/prod.key': { text: PRIVATE_KEY },
  '/etc/lockstep/staging.key': { text: PRIVATE_KEY },
};
const samples = PAGES.flatMap(({ blocks }) => blocks).filter(
  ({ language, marks }) => language === 'yaml' && !marks.some((mark) => mark.startsWith('for=')),
);

test.each(samples.map((sample) => [`${sample.page}:${sample.line}`, sample]))(
  '%s is a valid configuration',
  (_, { marks, text }) => {
    const yaml = marks.includes('part=cluster') ? withCluster(parse(text)) : text;
    const config = requireConfig({ yaml, files: INIT_FILES });
    expect(config.clusters.map(({ name }) => name)).toContain('prod');
  },
);

/** Builds a valid configuration with one cluster and merges the given keys into that cluster. */
function withCluster(keys) {
  const ssh = { user: 'ops', key: '~/.ssh/lockstep', knownHosts: '~/.ssh/known_hosts', ...keys.ssh };
  const members = [{ name: 'm1', host: '10.0.0.1', ...keys.members }];
  return stringify({ clusters: { prod: { ...keys, ssh, members } } });
}

/** Sections of a cluster's configuration. Each has a heading of the same name in `docs/reference/settings.md`. */
const SECTIONS = [
  'members',
  'ssh',
  'channels',
  'roles',
  'approvals',
  'changeWindow',
  'updateSchedule',
  'backups',
  'watch',
];
const REQUIRED_KEYS = {
  changeWindow: { from: '01:00', to: '05:00' },
  updateSchedule: { when: 'every Tuesday 02:00' },
  watch: { every: '60s' },
};

function listProblems(section, key, value) {
  const loaded = load({ yaml: withCluster({ [section]: { ...REQUIRED_KEYS[section], [key]: value } }) });
  return loaded.ok ? [] : loaded.error.filter(({ where }) => where.endsWith(`.${key}`) || where === key);
}

const knownKeys = (next) => /^Valid keys: (.*)\.$/.exec(next)?.[1]?.split(', ').toSorted();

describe('the tables in settings.md', () => {
  test.each(SECTIONS)('list exactly the keys of %s', (section) => {
    const [problem] = listProblems(section, 'qqqqqqqqqqqq', 1);
    expect(listFirstColumnCodes(findTableRows(PAGE, 'key', section)).toSorted()).toEqual(knownKeys(problem.next));
  });

  test('list every cluster key and every top-level key', () => {
    const inCluster = load({ yaml: withCluster({ qqqqqqqqqqqq: 1 }) });
    expect(listFirstColumnCodes(findTableRows(PAGE, 'key', 'Cluster keys')).toSorted()).toEqual(
      knownKeys(inCluster.error[0].next),
    );
    const inFile = load({ yaml: `qqqqqqqqqqqq: 1\n${withCluster({})}` });
    expect(listFirstColumnCodes(findTableRows(PAGE, 'key', 'Top-level keys')).toSorted()).toEqual(
      knownKeys(inFile.error[0].next),
    );
  });

  const rows = SECTIONS.flatMap((section) =>
    findTableRows(PAGE, 'key', section).map(([key, accepts, fallback]) => ({
      section,
      key: key.replaceAll('`', ''),
      bounds: /^(\d+\w*) to (\d+\w*)$/.exec(accepts)?.[0],
      fallback: /^`(.*)`$/.exec(fallback)?.[1],
    })),
  );

  test.each(rows.filter(({ bounds }) => bounds !== undefined))(
    '$section.$key accepts $bounds',
    ({ section, key, bounds }) => {
      const [problem] = listProblems(section, key, 'neither');
      expect(`${problem.text} ${problem.next}`).toContain(`from ${bounds}`);
    },
  );

  test.each(rows.filter(({ fallback }) => fallback !== undefined))(
    '$section.$key defaults to $fallback',
    ({ section, key, fallback }) => {
      const without = requireConfig({ yaml: withCluster({ [section]: { ...REQUIRED_KEYS[section] } }) });
      const named = requireConfig({
        yaml: withCluster({ [section]: { ...REQUIRED_KEYS[section], [key]: parse(fallback) } }),
      });
      expect(named.clusters).toEqual(without.clusters);
    },
  );

  test('list every environment variable', () => {
    expect(listFirstColumnCodes(findTableRows(PAGE, 'variable')).toSorted()).toEqual([...VARIABLES].toSorted());
  });
});
