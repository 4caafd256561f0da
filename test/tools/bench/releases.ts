/** Released versions, built from Git history, as peers for the present probe. */
import { execFileSync } from 'node:child_process';
import { symlinkSync } from 'node:fs';
import { join } from 'node:path';
import type { MemberCall } from '../../../src/domain/plan/member-call.ts';
import type { Transport } from '../../../src/ports/transport.ts';
import { ROOT } from '../../support/runner/build.ts';
import { makeTemporaryDirectory } from '../../support/system/temporary-directory.ts';

const COMMITS = { '0.1.1': 'fb9ee0e', '0.2.0': 'f098ce0', '0.4.0': '093031d0' } as const;

/** Extracts a release's source into a temporary folder, where it runs with the dependencies of this checkout. */
export function extractRelease(version: keyof typeof COMMITS): ReturnType<typeof makeTemporaryDirectory> {
  const folder = makeTemporaryDirectory('lockstep-bench-release-');
  const archive = execFileSync('git', ['archive', COMMITS[version]], { cwd: ROOT, maxBuffer: 1e9 });
  execFileSync('tar', ['-x', '-C', folder.path], { input: archive });
  symlinkSync(join(ROOT, 'node_modules'), join(folder.path, 'node_modules'));
  return folder;
}

/** Wraps a transport so that it sends that release's script for every probe. It needs `shell` access. */
export async function withReleasedProbe(transport: Transport, version: '0.1.1' | '0.2.0'): Promise<Transport> {
  const folder = extractRelease(version);
  const load = (path: string) => import(join(folder.path, 'src/lxd', path));
  const buildScript: (call: MemberCall) => string =
    version === '0.2.0'
      ? (await load('program.ts')).buildCallScript
      : adaptOldBuilder((await load('probe-script.ts')).compileProbe);
  return {
    exec(target, request) {
      if (!('call' in request)) return transport.exec(target, request);
      const { call, ...limits } = request;
      return transport.exec(target, { ...limits, text: buildScript(call) });
    },
    async close() {
      await transport.close();
      folder.remove();
    },
  };
}

function adaptOldBuilder(build: (options: object) => string): (call: MemberCall) => string {
  return ({ args }) => build({ nonce: args['nonce'], knownBinaries: args['binaries']?.split(',') ?? [] });
}
