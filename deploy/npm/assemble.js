/**
 * Completes the build after the compiler has run. It copies the shell files, which the compiler ignores, into `dist`
 * and assembles those of the member program into `dist/lockstep-member`. It also copies the fonts of the PNG renderer,
 * and replaces the shell's catalog of commands with its values.
 */
import { cpSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename } from 'node:path';

const ROOT = new URL('../../', import.meta.url);

const SHELL_FILES = [
  'src/lxd/member',
  'src/cli/member-setup/install.sh',
  'src/cli/service-setup/install.sh',
  'src/cli/shared/root-script.sh',
];

for (const path of SHELL_FILES) {
  const copy = new URL(`dist/${path}`, ROOT);
  rmSync(copy, { recursive: true, force: true });
  cpSync(new URL(path, ROOT), copy, { recursive: true });
}
const { buildInstalledProgram } = await import(new URL('dist/src/lxd/program.js', ROOT).href);
const { version } = JSON.parse(readFileSync(new URL('package.json', ROOT), 'utf8'));
writeFileSync(new URL('dist/lockstep-member', ROOT), buildInstalledProgram({ version }), { mode: 0o755 });

// The package has 22 fonts and 12 MB, so it is only a development dependency.
for (const path of ['ttf/DejaVuSans.ttf', 'ttf/DejaVuSans-Bold.ttf', 'LICENSE']) {
  cpSync(new URL(import.meta.resolve(`dejavu-fonts-ttf/${path}`)), new URL(`dist/fonts/${basename(path)}`, ROOT));
}

const catalog = new URL('dist/src/cli/help/catalog.js', ROOT);
const constants = Object.entries(await import(catalog.href));
writeFileSync(catalog, constants.map(([name, value]) => `export const ${name} = ${JSON.stringify(value)};\n`).join(''));
