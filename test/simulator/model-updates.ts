/** Stand-ins for the member commands and steps of `update-hosts`, on the model's packages. See `model-steps.ts`. */
import { createHash } from 'node:crypto';
import { findFreeBootBytes, KERNEL_BYTES, listOldKernels } from '../../src/simulator/model/old-kernels.ts';
import {
  beginInstallation,
  compareVersions,
  formatPackageFile,
  getPackageFileName,
  getPackages,
  getSource,
  hashPackageFile,
  isBuiltFrom,
  listUnfinished,
  listUpgradable,
  purgeKernels,
  restartService,
  selectPackages,
  testDpkgLock,
} from '../../src/simulator/model/packages.ts';
import { REBOOT_REQUIRED_FILE } from '../../src/simulator/model/reboot.ts';
import type { HostPackages, PackageOffer } from '../../src/simulator/model/types.ts';
import type { MemberDisk } from '../../src/simulator/model/world.ts';
import { evaluateShell } from '../support/member/probe.ts';
import { shellQuote } from '../../src/simulator/host/shell-quote.ts';
import { type Answer, type Call, POLL_WAIT_S, stillPending } from './model-call.ts';

/** It lists the runs that have a directory, because a disk in memory has no directories. */
const RUNS_FILE = 'run/staged-runs';
const getDirectory = (run: string): string => `var/cache/lockstep-updates-${run}`;
const getPath = ({ args }: Call, file: string): string => `${getDirectory(args.files ?? args.run)}/${file}`;
const LOCK_WAIT_S = 120;

const hash = (text: string): string => createHash('sha256').update(text).digest('hex');
const listNames = (offers: readonly PackageOffer[]): readonly string[] => offers.map(({ name }) => name);
const readJson = (disk: MemberDisk, path: string) => JSON.parse(disk.read(path) ?? 'null');

/** A file with one of these names makes the restart of services fail in that way. */
export const RESTART_FAULTS = { config: 'run/bad-sshd-config', service: 'run/failing-service', login: 'run/no-login' };

function listRunFiles(disk: MemberDisk, run: string): readonly string[] {
  const directories = [getDirectory(run), `${getDirectory(run)}/archives`];
  return directories.flatMap((directory) => disk.list(directory).map((name) => `${directory}/${name}`));
}

export function listStagedRuns(disk: MemberDisk): readonly string[] {
  return (readJson(disk, RUNS_FILE) ?? []).filter((run) => listRunFiles(disk, run).length > 0);
}

export function listStagedFiles(disk: MemberDisk): readonly string[] {
  return listStagedRuns(disk).flatMap((run) => listRunFiles(disk, run));
}

export function changeStagedPackages(disk: MemberDisk, runs = listStagedRuns(disk)): void {
  for (const path of runs.flatMap((run) => listRunFiles(disk, run)).filter((file) => file.endsWith('.deb')))
    disk.write(path, 'changed');
}

function isRestartable(service: string): boolean {
  return evaluateShell('stage-updates', 'printf %s "$RESTARTABLE_SERVICES"').split('|').includes(service);
}

function isClusterPackage(offer: PackageOffer): boolean {
  return isBuiltFrom(offer, evaluateShell('stage-updates', 'printf %s "$CLUSTER_SOURCES"').split(' '));
}

function formatAptError(log: string): string {
  const script = `print_error_values "$(printf '%s\\n' ${shellQuote(log)} | print_apt_error -)"`;
  return evaluateShell('stage-updates', script);
}

/** Mirrors `print_list_values`. */
function formatList(key: string, names: readonly string[]): readonly string[] {
  const joined = names.join();
  const value = joined.length <= 200 ? joined : `${joined.slice(0, 197)}...`;
  return names.length === 0 ? [] : [`${key}-count=${names.length}`, `${key}=${value}`];
}

/** Mirrors `print_update_records`. */
function listUpdateRecords({ member }: Call) {
  const packages = getPackages(member);
  const { offers, installed } = packages;
  const choice = { offers, isAllowed: (offer) => !isClusterPackage(offer) };
  const [possible, allowed] = [selectPackages(packages, { offers }), selectPackages(packages, choice)];
  const format = ({ name, version }: PackageOffer): string => `${name} ${installed[name]?.version ?? '-'} ${version}`;
  const newer = [...new Set([...listUpgradable(packages), ...allowed])];
  const records = [
    ...possible.map((offer) => `possible ${format(offer)}`),
    ...allowed.map((offer) => `allowed ${format(offer)}`),
    ...newer.filter(({ name }) => installed[name]?.isHeld).map(({ name }) => `held ${name}`),
    ...newer.filter(isClusterPackage).map(({ name }) => `cluster ${name}`),
    ...newer.map(
      ({ name, version, isSecurity }) => `version ${name} ${version} 500 candidate${isSecurity ? ' security' : ''}`,
    ),
  ];
  return { records, choice, allowed, format };
}

/** Mirrors `print_named_packages`. */
function listNamed(packages: HostPackages, list = ''): readonly string[] {
  const names = list.split(',');
  return Object.keys(packages.installed).filter(
    (name) =>
      names.includes(name) ||
      names.includes(getSource(packages, name)) ||
      (names.includes('linux') && name.startsWith('linux-image-')),
  );
}

function selectUpdates(call: Call) {
  const { only, except, security } = call.args;
  const packages = getPackages(call.member);
  const { records, allowed, format } = listUpdateRecords(call);
  const [named, excepted] = [listNamed(packages, only), listNamed(packages, except)];
  const isAllowed = (offer: PackageOffer): boolean => !isClusterPackage(offer) && !excepted.includes(offer.name);
  const choice = { offers: packages.offers, isAllowed };
  const eligible = selectPackages(packages, choice);
  const requested = eligible.filter(
    ({ name, isSecurity }) => (isSecurity || security === undefined) && (only === undefined || named.includes(name)),
  );
  const selected = selectPackages(packages, { ...choice, names: listNames(requested) });
  const removals = hasNewKernel(packages, selected) ? listOldKernels(packages).toSorted() : [];
  const typed = [only, except].flatMap((list) => list?.split(',') ?? []);
  const describeUse = ({ name }: PackageOffer): readonly string[] => {
    const service = packages.installed[name]?.service;
    if (service === undefined) return [];
    return [isRestartable(service) ? `restart ${service}` : `loaded ${name}`];
  };
  const lines = [
    ...selected.map((offer) => `selected ${format(offer)} ${hashPackageFile(offer)}`),
    ...selected.flatMap(describeUse),
    ...packages.outdatedServices.filter(isRestartable).map((service) => `restart ${service}`),
    ...removals.map((name) => `removed ${name}`),
    ...named.map((name) => `named ${name}`),
    ...excepted.map((name) => `excepted ${name}`),
    ...allowed.filter((offer) => !eligible.includes(offer)).map(({ name }) => `blocked ${name}`),
    ...typed.filter((name) => listNamed(packages, name).length === 0).map((name) => `unmatched ${name}`),
    ...records,
  ];
  return { selected, removals, lines };
}

function hasNewKernel({ installed }: HostPackages, selected: readonly PackageOffer[]): boolean {
  return selected.some(({ name }) => /^linux-image-\d/.test(name) && !(name in installed));
}

/** Mirrors `require_boot_space`. */
function refuseBootSpace(packages: HostPackages, selected: readonly PackageOffer[], removals: readonly string[]) {
  const [free, need] = [findFreeBootBytes(packages), KERNEL_BYTES * (1 - removals.length)];
  const isFull = hasNewKernel(packages, selected) && free !== null && need > 0 && free <= need;
  return isFull ? `refused reason=boot-full place=/boot need=${need} free=${free}` : undefined;
}

function removeDirectories(disk: MemberDisk, runs: readonly string[]): void {
  for (const path of runs.flatMap((run) => listRunFiles(disk, run))) disk.remove(path);
}

function listUnneeded({ disk, args }: Call): readonly string[] {
  return listStagedRuns(disk).filter((run) => !(args.keep ?? '').split(',').includes(run));
}

function stageUpdates(call: Call): Answer {
  const { member, disk, args } = call;
  const packages = getPackages(member);
  const isPreview = args.run === undefined;
  if (!['debian', 'ubuntu'].includes(packages.system))
    return `refused reason=unsupported-system system=${packages.system}`;
  if (!isPreview && packages.isInstalling) return 'refused reason=in-use';
  if (!isPreview) removeDirectories(disk, listUnneeded(call).slice(-1));
  const unfinished = listUnfinished(packages).slice(0, 3);
  if (unfinished.length > 0) return `refused reason=dpkg-unfinished packages=${unfinished.join()}`;
  if (member.faults.store !== 'answers') return `failed reason=apt-update ${formatAptError('E: Failed to fetch')}`;
  const { selected, removals, lines } = selectUpdates(call);
  const full = refuseBootSpace(packages, selected, removals);
  if (full !== undefined) return full;
  if (!isPreview) {
    disk.write(RUNS_FILE, JSON.stringify([...new Set([...listStagedRuns(disk), args.run])]));
    disk.write(getPath(call, 'lists'), JSON.stringify(packages.offers));
    disk.write(getPath(call, 'removals'), JSON.stringify(removals));
    for (const offer of selected)
      disk.write(getPath(call, `archives/${getPackageFileName(offer)}`), formatPackageFile(offer));
    if (selected.length > 0) disk.write(getPath(call, 'manifest'), JSON.stringify(selected));
  }
  const security = args.security === undefined ? '' : ' security=yes';
  const only = args.only === undefined ? '' : ' only=yes';
  return { outcome: `done packages=${selected.length} security-sources=1${security}${only}`, output: lines.join('\n') };
}

function removeStagedUpdates(call: Call): string {
  const { member, disk, args } = call;
  const runs = listUnneeded(call).filter((run) => run === (args.run ?? run));
  if (runs.length === 0) return 'already';
  if (getPackages(member).isInstalling) return 'waiting reason=apt-running';
  removeDirectories(disk, runs);
  return 'done';
}

/** Mirrors `require_approved_files`. */
function refuseFiles(call: Call): string | undefined {
  const { disk, args } = call;
  const manifest: readonly PackageOffer[] | null = readJson(disk, getPath(call, 'manifest'));
  if (manifest === null) return 'refused reason=updates-gone';
  const lines = manifest.map((offer) => `${offer.name} ${offer.version} ${hashPackageFile(offer)}\n`);
  const removals = readJson(disk, getPath(call, 'removals')).map((name) => `remove ${name}\n`);
  if (hash([...lines.toSorted(), ...removals].join('')) !== args.sha256) return 'refused reason=updates-replaced';
  const changed = manifest.filter(
    (offer) => hash(disk.read(getPath(call, `archives/${getPackageFileName(offer)}`)) ?? '') !== hashPackageFile(offer),
  );
  return changed.length === 0 ? undefined : `refused reason=updates-changed packages=${listNames(changed).join()}`;
}

const getAttemptsPath = ({ directory }: Call): string => `${directory}/updates-attempted`;
const getPurgedPath = ({ directory }: Call): string => `${directory}/updates-purged`;

function reportInstalled(call: Call): string {
  const { installed } = getPackages(call.member);
  const attempted = new Set<string>(readJson(call.disk, getAttemptsPath(call)));
  const manifest = (readJson(call.disk, getPath(call, 'manifest')) ?? []).filter(({ name }) => name in installed);
  const classify = ({ name, version }: PackageOffer): string => {
    if (installed[name].version === version && attempted.has(name)) return 'installed';
    return compareVersions(installed[name].version, version) >= 0 ? 'present' : 'skipped';
  };
  const list = (state: string): readonly PackageOffer[] => manifest.filter((offer) => classify(offer) === state);
  const kept = list('installed').flatMap(({ changedFile }) => (changedFile ? [`/${changedFile}.dpkg-dist`] : []));
  return [
    `done installed=${list('installed').length}`,
    ...formatList('present', listNames(list('present'))),
    ...formatList('skipped', listNames(list('skipped'))),
    ...formatList(
      'removed',
      (readJson(call.disk, getPurgedPath(call)) ?? []).filter((name) => !(name in installed)),
    ),
    ...formatList('kept', kept),
  ].join(' ');
}

async function awaitInstaller(call: Call): Promise<string> {
  const packages = getPackages(call.member);
  if (!(await call.until(() => !packages.isInstalling, POLL_WAIT_S))) return stillPending(call, 'apt-running');
  if (packages.error === null) return reportInstalled(call);
  if (packages.error === 'interrupted') return 'failed reason=updates-interrupted';
  const failure = /dkms|module build/.test(packages.error) ? 'updates-dkms' : 'updates-failed';
  const reason = packages.error.includes('No space left on device') ? 'updates-no-space' : failure;
  return `failed reason=${reason} ${formatAptError(packages.error)}`;
}

async function installUpdates(call: Call): Promise<string> {
  const { world, member, disk, args } = call;
  const packages = getPackages(member);
  const attempted: readonly string[] | null = readJson(disk, getAttemptsPath(call));
  if (args.mode === 'check') return attempted === null ? 'not-done' : awaitInstaller(call);
  if (!listStagedRuns(disk).includes(args.files ?? args.run)) return 'refused reason=updates-gone';
  if (packages.isInstalling || (attempted !== null && packages.error === null)) return awaitInstaller(call);
  const lockError = testDpkgLock(member);
  if (lockError !== null) {
    await call.until(() => false, LOCK_WAIT_S);
    return `refused reason=dpkg-locked ${formatAptError(lockError)}`;
  }
  const refusal = refuseFiles(call);
  if (refusal !== undefined) return refusal;
  if (member.faults.freeBytes === 0) return 'failed reason=write';
  const approved = new Set(listNames(readJson(disk, getPath(call, 'manifest'))));
  const isAllowed = ({ name }: PackageOffer): boolean => approved.has(name);
  const selected = selectPackages(packages, { offers: readJson(disk, getPath(call, 'lists')), isAllowed });
  const removable = hasNewKernel(packages, selected) ? listOldKernels(packages) : [];
  const removals = removable.filter((name) => readJson(disk, getPath(call, 'removals')).includes(name));
  const full = refuseBootSpace(packages, selected, removals);
  if (full !== undefined) return full;
  if (removals.length > 0) {
    disk.write(getPurgedPath(call), JSON.stringify(removals));
    purgeKernels(world, member, removals);
  }
  disk.write(getAttemptsPath(call), JSON.stringify([...(attempted ?? []), ...listNames(selected)]));
  beginInstallation(world, member, selected);
  return awaitInstaller(call);
}

function restartServices({ world, member, disk, args }: Call): string {
  if (args.mode === 'check') return 'not-done';
  const { outdatedServices } = getPackages(member);
  const services = outdatedServices.filter(isRestartable).toSorted();
  const needsReboot = services.length < outdatedServices.length || disk.read(REBOOT_REQUIRED_FILE) !== null;
  if (services.length === 0 || (needsReboot && args['unless-reboot'] !== undefined)) return 'already';
  if (disk.read(RESTART_FAULTS.config) !== null) return 'refused reason=sshd-config error=Bad~configuration~option';
  if (disk.read(RESTART_FAULTS.service) !== null) return `failed reason=service-down service=${services[0]}`;
  for (const service of services) restartService(world, member, service);
  return `done restarted=${services.join()}`;
}

function tidyUpdates(call: Call): Answer {
  const { member, disk, args } = call;
  if (args.mode === 'check') return listStagedRuns(disk).includes(args.run) ? 'not-done' : 'done';
  const outcome = removeStagedUpdates(call);
  if (outcome !== 'done' || member.faults.store !== 'answers') return outcome;
  return { outcome: 'done counted=yes', output: listUpdateRecords(call).records.join('\n') };
}

export const UPDATE_COMMANDS: Readonly<Record<string, (call: Call) => Answer | Promise<Answer>>> = {
  'stage-updates': stageUpdates,
  'unstage-updates': removeStagedUpdates,
  'verify-updates': (call) => (call.args.mode === 'check' ? 'not-done' : (refuseFiles(call) ?? 'done')),
  'install-updates': installUpdates,
  'restart-services': restartServices,
  'check-login': ({ args }) => (args.mode === 'check' ? 'not-done' : 'done'),
  'tidy-updates': tidyUpdates,
};
