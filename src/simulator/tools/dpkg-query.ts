/** A fake `dpkg-query` that knows only the product's package. */
import { getPackaging } from '../../domain/observation/packaging.ts';
import { requireBuild } from '../model/world.ts';
import { type ToolCall, type ToolContext, toolOutput, type ToolResult } from './tool.ts';

export function dpkgQuery({ world, member }: ToolContext, { argv }: ToolCall): ToolResult {
  const pkg = getPackaging(member);
  if (argv[0] === '-S') return toolOutput(`${pkg.package}: ${pkg.daemon}\n`);
  const fields: Readonly<Record<string, string>> = {
    Package: pkg.package,
    'source:Package': pkg.client,
    Version: requireBuild(world.state, member.revision).version,
    'db:Status-Abbrev': 'ii ',
  };
  const format = (argv[argv.indexOf('-f') + 1] ?? '').replaceAll('\\n', '\n');
  return toolOutput(format.replaceAll(/\$\{(.+?)\}/g, (_, name: string) => fields[name] ?? ''));
}
