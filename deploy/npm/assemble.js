/**
 * Completes the build after the compiler has run. It copies the member program's shell files, which the compiler
 * ignores, into `dist` and assembles them into `dist/lockstep-member`.
 */
import { cpSync, readFileSync, rmSync, writeFileSync } from 'node:fs';

const ROOT = new URL('../../', import.meta.url);
const COPY = new URL('dist/src/lxd/member', ROOT);

rmSync(COPY, { recursive: true, force: true });
cpSync(new URL('src/lxd/member', ROOT), COPY, { recursive: true });
const { buildInstalledProgram } = await import(new URL('dist/src/lxd/program.js', ROOT).href);
const { version } = JSON.parse(readFileSync(new URL('package.json', ROOT), 'utf8'));
writeFileSync(new URL('dist/lockstep-member', ROOT), buildInstalledProgram({ version }), { mode: 0o755 });
