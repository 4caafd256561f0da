/** Checks, without a lab, that every shell command that Lockstep can print is run on real members or is known not to be. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import { COMMAND_LINES } from '../../../../src/text/shell-commands.ts';
import { LAB_PACKAGINGS } from '../../../support/lab/packagings.ts';
import {
  CANNOT_RUN,
  CASES,
  listRunnable,
  listVariants,
  RUN_BY_HAND,
  RUN_IN_PRODUCTION,
  RUN_WITH_CEPH,
  RUN_WITH_LXCFS,
  RUN_WITH_STORAGE,
} from './cases.ts';
import { type CommandPackaging, isPrinted, PACKAGINGS, SWITCHES, VARIANTS } from './variants.ts';

const SOURCE = fileURLToPath(new URL('../../../../src', import.meta.url));

function classify(packaging: CommandPackaging) {
  return {
    printed: VARIANTS.filter((variant) => isPrinted(variant, packaging)),
    run: new Set([
      ...CASES.flatMap((one) => listRunnable(one, packaging)),
      ...[RUN_BY_HAND, RUN_IN_PRODUCTION, RUN_WITH_CEPH, RUN_WITH_LXCFS, RUN_WITH_STORAGE].flatMap((entry) =>
        listVariants(entry, packaging),
      ),
    ]),
    cannotRun: CANNOT_RUN.flatMap((entry) => listVariants(entry, packaging)),
  };
}

test.for(PACKAGINGS)(
  'every command that is printed for %s has a lab case, or a reason why it cannot run',
  (packaging) => {
    const { printed, run, cannotRun } = classify(packaging);
    expect([...run, ...cannotRun].toSorted()).toEqual(printed.toSorted());
  },
);

test('the numbers of commands', () => {
  const rows = PACKAGINGS.map((packaging) => {
    const { printed, run, cannotRun } = classify(packaging);
    return `${packaging}: ${printed.length} printed, ${run.size} run, ${cannotRun.length} cannot run`;
  });
  expect([
    `${Object.keys(COMMAND_LINES).length} commands with ${VARIANTS.length} lines`,
    ...rows,
  ]).toMatchInlineSnapshot(`
    [
      "100 commands with 144 lines",
      "snap: 137 printed, 102 run, 35 cannot run",
      "incus: 116 printed, 113 run, 3 cannot run",
      "lxd: 117 printed, 106 run, 11 cannot run",
    ]
  `);
});

test('every flag that a command reads counts as a variant', () => {
  const unlisted: string[] = [];
  for (const [of, format] of Object.entries(COMMAND_LINES)) {
    const command = new Proxy(
      {},
      {
        get(_, field) {
          if (/^(?:is|has)[A-Z]/.test(String(field)) && SWITCHES[of]?.includes(String(field)) !== true)
            unlisted.push(`${of}+${String(field)}`);
          if (field === 'of') return of;
          return field === 'command' ? { of: 'show-zpool', zpool: 'value' } : 'value';
        },
      },
    );
    try {
      format(command, LAB_PACKAGINGS.snap);
    } catch (error) {
      // A field that is a list or an object. The fields that were read before it have been seen.
      if (!(error instanceof TypeError)) throw error;
    }
  }
  expect(unlisted).toEqual([]);
});

test('the text of a finding has no sudo, except where it reports that sudo failed or names the setting', () => {
  const lines = [join(SOURCE, 'advice/findings'), join(SOURCE, 'advice/shared')]
    .flatMap((folder) => readdirSync(folder).flatMap((name) => readFileSync(join(folder, name), 'utf8').split('\n')))
    .filter((line) => !/^\s*\/?\*/.test(line));
  expect(lines.length).toBeGreaterThan(1000);
  expect(
    lines.filter((line) =>
      /\bsudo\b/.test(
        line.replaceAll(/'sudo-refused'|[Pp]asswordless sudo|sudo is not installed|"sudo: (?:true|false)"/g, ''),
      ),
    ),
  ).toEqual([]);
});

describe('a command line with sudo', () => {
  /** `sudo` before an option, a path, an interpolated value or a program. In prose, other words follow it. */
  const SUDO_LINE =
    /\bsudo (?:-|\/|\$\{|(?:apt|apt-get|cat|ceph|chmod|chown|cp|dd|dpkg|find|grep|incus|ip|journalctl|kill|ln|lsof|lxc|lxd|micro\w+|mkdir|mount|mv|nft|openssl|reboot|rm|sh|snap|sqlite3|ss|systemctl|tar|tee|umount|zfs|zpool)\b)/;

  const EXEMPT = [
    'text/shell-commands.ts',
    'text/dead-host-commands.ts',
    'text/disk-commands.ts',
    'text/storage-commands.ts',
    'text/shell-fragments.ts',
    // Lockstep runs these itself.
    'lxd/envelope.ts',
    'simulator/',
    // A list of program names.
    'messages/input-words.ts',
    // Setting up and testing the login, before Lockstep can read a member.
    'messages/cli/init.ts',
    'messages/cli/member-setup.ts',
    'cli/init/root-shell.ts',
    'cli/member-setup/member-setup-command.ts',
    'messages/answers/doctor-access.ts',
    'messages/member-access.ts',
    // For Lockstep's own host.
    'config/messages/locations.ts',
    'messages/cli/manual.ts',
    'messages/cli/service-setup.ts',
  ];

  test('is built only in the files of the printed commands', () => {
    const files = readdirSync(SOURCE, { recursive: true, encoding: 'utf8' }).filter(
      (path) => path.endsWith('.ts') && !EXEMPT.some((prefix) => path.startsWith(prefix)),
    );
    const lines = files.flatMap((path) =>
      readFileSync(join(SOURCE, path), 'utf8')
        .split('\n')
        .filter((line) => !/^\s*(?:\/?\*|\/\/)/.test(line) && SUDO_LINE.test(line))
        .map((line) => `${path}: ${line.trim()}`),
    );
    expect(files.length).toBeGreaterThan(100);
    expect(lines).toEqual([]);
  });
});
