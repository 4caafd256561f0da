/** Fakes of `dpkg` and `dpkg-query`, which know the host's packages and that of the product. */
import { getPackaging } from '../../domain/observation/packaging.ts';
import { getLibraryPath } from '../model/package-files.ts';
import { compareVersions, configurePackages, getPackages, getSource } from '../model/packages.ts';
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
  return Object.entries(getPackages(member).installed).map(([name, { version, isUnfinished, isHeld }]) => ({
    Package: name,
    Architecture: 'amd64',
    Version: version,
    'source:Package': getSource(getPackages(member), name),
    'db:Status-Want': isHeld === true ? 'hold' : 'install',
    'db:Status-Status': isUnfinished === true ? 'half-configured' : 'installed',
    'db-fsys:Files': ` ${getLibraryPath(name)}\n`,
  }));
}

/** A query with a name or a pattern is about the product, unless it asks for files. */
export function dpkgQuery(context: ToolContext, { argv }: ToolCall): ToolResult {
  const pkg = getPackaging(context.member);
  const formatIndex = argv.indexOf('-f') + 1;
  const format = (argv[formatIndex] ?? '').replaceAll('\\n', '\n');
  const isAboutProduct = formatIndex !== argv.length - 1 && !format.includes('Files');
  if (isAboutProduct && pkg.hasSnapd) return toolError(`dpkg-query: no packages found matching ${argv.at(-1) ?? ''}`);
  if (argv[0] === '-S') return toolOutput(`${pkg.package}: ${pkg.daemon}\n`);
  const names = argv.slice(formatIndex + 1);
  const named = describeHostPackages(context).filter(
    (row) => names.length === 0 || names.includes(row['Package'] ?? ''),
  );
  const rows = isAboutProduct ? [describeProduct(context)] : named;
  return toolOutput(
    rows.map((row) => format.replaceAll(/\$\{(.+?)\}/g, (_, name: string) => row[name] ?? '')).join(''),
  );
}

export function dpkg({ world, member }: ToolContext, { argv }: ToolCall): ToolResult {
  const [action, left = '', relation, right = ''] = argv;
  if (action === '--print-architecture') return toolOutput('amd64\n');
  if (action === '--compare-versions' && relation === 'ge')
    return toolOutput('', '', compareVersions(left, right) < 0 ? 1 : 0);
  if (!argv.includes('--configure')) return toolError('dpkg: not supported by the simulator', 2);
  const error = configurePackages(world, member);
  return error === null ? toolOutput() : toolError(error);
}

/** Runs a kernel's script again, which builds its initrd and its modules. */
export function dpkgReconfigure({ world, member }: ToolContext, { argv: [name = ''] }: ToolCall): ToolResult {
  const installed = getPackages(member).installed[name];
  if (installed === undefined) return toolError(`dpkg-reconfigure: ${name} is not installed`);
  installed.isUnfinished = true;
  const error = configurePackages(world, member);
  return error === null ? toolOutput() : toolError(error);
}
