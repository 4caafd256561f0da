/** Fakes of `dpkg` and `dpkg-query`, which know the host's packages and that of the product. */
import { getPackaging } from '../../domain/observation/packaging.ts';
import { getLibraryPath } from '../model/package-files.ts';
import { compareVersions, getPackages } from '../model/packages.ts';
import { requireBuild } from '../model/world.ts';
import { type ToolCall, type ToolContext, toolError, toolOutput, type ToolResult } from './tool.ts';

type Fields = Readonly<Record<string, string>>;

function describeProduct({ world, member }: ToolContext): Fields {
  const pkg = getPackaging(member);
  return {
    Package: pkg.package,
    'source:Package': pkg.client,
    Version: requireBuild(world.state, member.revision).version,
    'db:Status-Abbrev': 'ii ',
  };
}

function describeHostPackages({ member }: ToolContext): readonly Fields[] {
  return Object.entries(getPackages(member).installed).map(([name, { version, isUnfinished }]) => ({
    Package: name,
    Architecture: 'amd64',
    Version: version,
    'db:Status-Status': isUnfinished === true ? 'half-configured' : 'installed',
  }));
}

/** A query with a name or a pattern is about the product. */
export function dpkgQuery(context: ToolContext, { argv }: ToolCall): ToolResult {
  const pkg = getPackaging(context.member);
  const [action, ...names] = argv;
  if (action === '--listfiles') return toolOutput(names.map((name) => `${getLibraryPath(name)}\n`).join('\n'));
  const formatIndex = argv.indexOf('-f') + 1;
  const isAboutProduct = formatIndex !== argv.length - 1;
  if (isAboutProduct && pkg.hasSnapd) return toolError(`dpkg-query: no packages found matching ${argv.at(-1) ?? ''}`);
  if (action === '-S') return toolOutput(`${pkg.package}: ${pkg.daemon}\n`);
  const format = (argv[formatIndex] ?? '').replaceAll('\\n', '\n');
  const rows = isAboutProduct ? [describeProduct(context)] : describeHostPackages(context);
  return toolOutput(
    rows.map((row) => format.replaceAll(/\$\{(.+?)\}/g, (_, name: string) => row[name] ?? '')).join(''),
  );
}

/** `--configure` leaves the unfinished packages to the apt that follows it. */
export function dpkg(_context: ToolContext, { argv }: ToolCall): ToolResult {
  const [action, left = '', relation, right = ''] = argv;
  if (action === '--print-architecture') return toolOutput('amd64\n');
  if (action === '--compare-versions' && relation === 'ge')
    return toolOutput('', '', compareVersions(left, right) < 0 ? 1 : 0);
  return argv.includes('--configure') ? toolOutput() : toolError('dpkg: not supported by the simulator', 2);
}
