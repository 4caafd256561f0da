/**
 * Fakes of `apt-get` and `apt-cache` for the host's updates. The host's own package lists are always current. Private
 * lists keep what the mirror offered at their last `update`.
 */
import { relative } from 'node:path';
import { parseJsonAs } from '../json.ts';
import {
  beginInstallation,
  formatPackageFile,
  getPackageFileName,
  getPackages,
  getSource,
  hashPackageFile,
  isBuiltFrom,
  isNewer,
  purgeKernels,
  selectPackages,
  testDpkgLock,
} from '../model/packages.ts';
import { listOldKernels } from '../model/old-kernels.ts';
import { SECURITY_INDEX, SECURITY_SUITE } from '../model/package-lists.ts';
import type { HostPackages, PackageOffer } from '../model/types.ts';
import { type ToolCall, type ToolContext, toolError, toolOutput, type ToolReply, type ToolResult } from './tool.ts';

const APT_FAILED = 100;
const MIRROR = 'http://mirror.invalid';

interface AptCall {
  readonly verb: string;
  /** The packages' names, without a version. */
  readonly names: readonly string[];
  readonly isSimulation: boolean;
  readonly options: ReadonlyMap<string, string>;
}

function parseAptCall(argv: readonly string[]): AptCall {
  const isOption = (index: number): boolean => ['-o', '-c'].includes(argv[index - 1] ?? '');
  const splitAtEquals = (word: string): readonly [string, string] => {
    const [key = '', value = ''] = word.split(/=(.*)/s);
    return [key, value];
  };
  const [verb = '', ...requests] = argv.filter((word, index) => !word.startsWith('-') && !isOption(index));
  return {
    verb,
    names: requests.map((request) => splitAtEquals(request)[0]),
    isSimulation: argv.includes('--simulate'),
    options: new Map(argv.filter((_, index) => isOption(index)).map(splitAtEquals)),
  };
}

/** Returns the path of a file in the directory that an option names, relative to the member's root. */
function findPath({ root }: ToolContext, { options }: AptCall, option: string, file: string): string | null {
  const directory = options.get(option);
  return directory?.startsWith(`${root}/`) === true ? relative(root, `${directory}/${file}`) : null;
}

function isOfferList(value: unknown): value is readonly PackageOffer[] {
  return Array.isArray(value);
}

function readOffers(context: ToolContext, call: AptCall): readonly PackageOffer[] {
  const { world, member } = context;
  const lists = findPath(context, call, 'Dir::State::Lists', 'Packages');
  if (lists === null) return getPackages(member).offers;
  return parseJsonAs(world.disk(member).read(lists), isOfferList) ?? [];
}

/** Knows two kinds of preferences: one that forbids some packages or their sources, and one that allows only some versions. */
function readPins({ readFile, member }: ToolContext, { options }: AptCall): (offer: PackageOffer) => boolean {
  const path = options.get('Dir::Etc::Preferences');
  const preferences = (path === undefined ? null : readFile(path)) ?? '';
  const forbidden = preferences.match(/(?<= src:)[^:\s]+/g);
  if (forbidden !== null) {
    const words = preferences.split(/\s/);
    return (offer) =>
      !words.includes(`${offer.name}:any`) &&
      !isBuiltFrom({ ...offer, source: getSource(getPackages(member), offer.name) }, forbidden);
  }
  if (!preferences.includes('Package: *\n')) return () => true;
  return ({ name, version }) => preferences.includes(`Package: ${name}\nPin: version ${version}\n`);
}

function select(context: ToolContext, call: AptCall): readonly PackageOffer[] {
  return selectPackages(getPackages(context.member), {
    offers: readOffers(context, call),
    isAllowed: readPins(context, call),
    ...(call.verb === 'install' && { names: call.names }),
  });
}

function getSuite({ isSecurity }: Pick<PackageOffer, 'isSecurity'>): string {
  return isSecurity ? SECURITY_SUITE : 'stable-updates';
}

function simulate(context: ToolContext, call: AptCall): ToolResult {
  const packages = getPackages(context.member);
  if (call.verb === 'autoremove' || call.verb === 'purge') {
    const removed = call.verb === 'purge' ? call.names : listOldKernels(packages);
    return toolOutput(removed.map((name) => `Remv ${name}\n`).join(''));
  }
  const selected = select(context, call);
  const lines = selected.map((offer) => {
    const from = packages.installed[offer.name]?.version;
    return `Inst ${offer.name} ${from === undefined ? '' : `[${from}] `}(${offer.version} ${getSuite(offer)} [amd64])\n`;
  });
  return toolOutput(lines.join(''));
}

function updateLists(context: ToolContext, call: AptCall): ToolResult {
  const { world, member } = context;
  if (member.faults.store !== 'answers') return toolError(`E: Failed to fetch ${MIRROR}/InRelease`, APT_FAILED);
  const lists = findPath(context, call, 'Dir::State::Lists', 'Packages');
  if (lists !== null) world.disk(member).write(lists, JSON.stringify(getPackages(member).offers));
  return toolOutput();
}

function download(context: ToolContext, call: AptCall): ToolResult {
  for (const offer of readOffers(context, call).filter(({ name }) => call.names.includes(name))) {
    const path = findPath(context, call, 'Dir::Cache::Archives', getPackageFileName(offer));
    if (path !== null) context.world.disk(context.member).write(path, formatPackageFile(offer));
  }
  return toolOutput();
}

function install(context: ToolContext, call: AptCall): ToolReply {
  const packages = getPackages(context.member);
  beginInstallation(context.world, context.member, select(context, call));
  return () => {
    if (packages.isInstalling) return null;
    return packages.error === null ? toolOutput() : toolError(packages.error, APT_FAILED);
  };
}

function purge({ world, member }: ToolContext, { names }: AptCall): ToolResult {
  purgeKernels(world, member, names);
  return toolOutput();
}

function check({ member }: ToolContext): ToolResult {
  const error = testDpkgLock(member);
  return error === null ? toolOutput() : toolError(error, APT_FAILED);
}

export function aptGet(context: ToolContext, { argv }: ToolCall): ToolReply {
  const call = parseAptCall(argv);
  if (call.isSimulation) return simulate(context, call);
  if (argv.includes('--download-only')) return toolOutput();
  if (argv.includes('$(DESCRIPTION)')) return toolOutput(`${MIRROR} ${SECURITY_SUITE}/main amd64 Packages\n`);
  if (call.verb === 'indextargets') return toolOutput(`${SECURITY_SUITE} ${context.root}/${SECURITY_INDEX}\n`);
  const command = { update: updateLists, download, upgrade: install, purge, check }[call.verb];
  return command?.(context, call) ?? toolError(`E: Invalid operation ${call.verb}`, APT_FAILED);
}

function formatPolicy({ installed }: HostPackages, offer: PackageOffer): string {
  const current = installed[offer.name]?.version;
  return [
    `${offer.name}:`,
    `  Installed: ${current ?? '(none)'}`,
    `  Candidate: ${offer.version}`,
    '  Version table:',
    `     ${offer.version} 500`,
    `        500 ${MIRROR} ${getSuite(offer)}/main amd64 Packages`,
    ...(current === undefined ? [] : [` *** ${current} 100`, '        100 /var/lib/dpkg/status']),
    '',
  ].join('\n');
}

function formatRecord(offer: PackageOffer): string {
  return [
    `Package: ${offer.name}`,
    `Source: ${offer.source ?? offer.name}`,
    `Version: ${offer.version}`,
    'Architecture: amd64',
    `Size: ${String(formatPackageFile(offer).length)}`,
    `SHA256: ${hashPackageFile(offer)}`,
    '\n',
  ].join('\n');
}

export function aptCache(context: ToolContext, { argv }: ToolCall): ToolResult {
  const call = parseAptCall(argv);
  const offers = readOffers(context, call).filter(({ name }) => call.names.includes(name));
  if (call.verb === 'show') return toolOutput(offers.map(formatRecord).join(''));
  if (call.verb !== 'policy') return toolError(`E: Invalid operation ${call.verb}`, APT_FAILED);
  const packages = getPackages(context.member);
  const newer = offers.filter((offer) => isNewer(packages, offer));
  if (call.names.length > 0) return toolOutput(newer.map((offer) => formatPolicy(packages, offer)).join(''));
  const sources = [true, false].map((isSecurity) => ` 500 ${MIRROR} ${getSuite({ isSecurity })}/main amd64 Packages\n`);
  return toolOutput(`Package files:\n${sources.join('')}`);
}
