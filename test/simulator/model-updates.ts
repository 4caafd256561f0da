/** Stand-ins for the member commands and steps of `update-hosts`, on the model's packages. See `model-steps.ts`. */
import { createHash } from 'node:crypto';
import {
  beginInstallation,
  compareVersions,
  formatPackageFile,
  getPackageFileName,
  getPackages,
  hashPackageFile,
  isBuiltFrom,
  listUnfinished,
  listUpgradable,
  selectPackages,
  testDpkgLock,
} from '../../src/simulator/model/packages.ts';
import type { PackageOffer } from '../../src/simulator/model/types.ts';
import type { MemberDisk } from '../../src/simulator/model/world.ts';
import { evaluateShell } from '../support/member/probe.ts';
import { shellQuote } from '../../src/simulator/host/shell-quote.ts';
import { type Answer, type Call, POLL_WAIT_S, stillPending } from './model-call.ts';

const UPDATES_DIR = 'var/cache/lockstep-updates';
const ARCHIVES = `${UPDATES_DIR}/archives`;
const [LISTS, MANIFEST] = [`${UPDATES_DIR}/lists`, `${UPDATES_DIR}/manifest`];
const LOCK_WAIT_S = 120;

const hash = (text: string): string => createHash('sha256').update(text).digest('hex');
const listNames = (offers: readonly PackageOffer[]): readonly string[] => offers.map(({ name }) => name);
const readJson = (disk: MemberDisk, path: string) => JSON.parse(disk.read(path) ?? 'null');

export function listStagedFiles(disk: MemberDisk): readonly string[] {
  return [UPDATES_DIR, ARCHIVES].flatMap((directory) => disk.list(directory).map((name) => `${directory}/${name}`));
}

export function changeStagedPackages(disk: MemberDisk): void {
  for (const name of disk.list(ARCHIVES).filter((file) => file.endsWith('.deb')))
    disk.write(`${ARCHIVES}/${name}`, 'changed');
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

function selectUpdates(call: Call) {
  const packages = getPackages(call.member);
  const { records, choice, allowed, format } = listUpdateRecords(call);
  const names = listNames(allowed.filter(({ isSecurity }) => isSecurity || call.args.security === undefined));
  const selected = selectPackages(packages, { ...choice, names });
  const lines = [
    ...selected.map((offer) => `selected ${format(offer)} ${hashPackageFile(offer)}`),
    ...selected.filter(({ name }) => packages.installed[name]?.service).map(({ name }) => `loaded ${name}`),
    ...records,
  ];
  return { selected, lines };
}

function stageUpdates(call: Call): Answer {
  const { member, disk, args } = call;
  const packages = getPackages(member);
  const isPreview = args.preview !== undefined;
  if (!['debian', 'ubuntu'].includes(packages.system))
    return `refused reason=unsupported-system system=${packages.system}`;
  if (!isPreview && packages.isInstalling) return 'refused reason=in-use';
  if (!isPreview) disk.remove(MANIFEST);
  const unfinished = listUnfinished(packages).slice(0, 3);
  if (unfinished.length > 0) return `refused reason=dpkg-unfinished packages=${unfinished.join()}`;
  if (member.faults.store !== 'answers') return `failed reason=apt-update ${formatAptError('E: Failed to fetch')}`;
  const { selected, lines } = selectUpdates(call);
  if (!isPreview) {
    disk.write(LISTS, JSON.stringify(packages.offers));
    for (const offer of selected) disk.write(`${ARCHIVES}/${getPackageFileName(offer)}`, formatPackageFile(offer));
    if (selected.length > 0) disk.write(MANIFEST, JSON.stringify(selected));
  }
  const security = args.security === undefined ? '' : ' security=yes';
  return { outcome: `done packages=${selected.length} security-sources=1${security}`, output: lines.join('\n') };
}

function removeStagedUpdates({ member, disk }: Call): string {
  if (listStagedFiles(disk).length === 0) return 'already';
  if (getPackages(member).isInstalling) return 'waiting reason=apt-running';
  for (const path of listStagedFiles(disk)) disk.remove(path);
  return 'done';
}

/** Mirrors `require_approved_files`. */
function refuseFiles({ disk, args }: Call): string | undefined {
  const manifest: readonly PackageOffer[] | null = readJson(disk, MANIFEST);
  if (manifest === null) return 'refused reason=updates-gone';
  const lines = manifest.map((offer) => `${offer.name} ${offer.version} ${hashPackageFile(offer)}\n`);
  if (hash(lines.toSorted().join('')) !== args.sha256) return 'refused reason=updates-replaced';
  const changed = manifest.filter(
    (offer) => hash(disk.read(`${ARCHIVES}/${getPackageFileName(offer)}`) ?? '') !== hashPackageFile(offer),
  );
  return changed.length === 0 ? undefined : `refused reason=updates-changed packages=${listNames(changed).join()}`;
}

const getAttemptsPath = ({ directory }: Call): string => `${directory}/updates-attempted`;

function reportInstalled(call: Call): string {
  const { installed } = getPackages(call.member);
  const attempted = new Set<string>(readJson(call.disk, getAttemptsPath(call)));
  const manifest = (readJson(call.disk, MANIFEST) ?? []).filter(({ name }) => name in installed);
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
  if (listStagedFiles(disk).length === 0) return 'refused reason=updates-gone';
  if (packages.isInstalling || (attempted !== null && packages.error === null)) return awaitInstaller(call);
  const lockError = testDpkgLock(member);
  if (lockError !== null) {
    await call.until(() => false, LOCK_WAIT_S);
    return `refused reason=dpkg-locked ${formatAptError(lockError)}`;
  }
  const refusal = refuseFiles(call);
  if (refusal !== undefined) return refusal;
  if (member.faults.freeBytes === 0) return 'failed reason=write';
  const approved = new Set(listNames(readJson(disk, MANIFEST)));
  const isAllowed = ({ name }: PackageOffer): boolean => approved.has(name);
  const selected = selectPackages(packages, { offers: readJson(disk, LISTS), isAllowed });
  disk.write(getAttemptsPath(call), JSON.stringify([...(attempted ?? []), ...listNames(selected)]));
  beginInstallation(world, member, selected);
  return awaitInstaller(call);
}

function tidyUpdates(call: Call): Answer {
  const { member, disk, args } = call;
  if (args.mode === 'check') return listStagedFiles(disk).length === 0 ? 'done' : 'not-done';
  const outcome = removeStagedUpdates(call);
  if (outcome !== 'done' || member.faults.store !== 'answers') return outcome;
  return { outcome: 'done counted=yes', output: listUpdateRecords(call).records.join('\n') };
}

export const UPDATE_COMMANDS: Readonly<Record<string, (call: Call) => Answer | Promise<Answer>>> = {
  'stage-updates': stageUpdates,
  'unstage-updates': removeStagedUpdates,
  'verify-updates': (call) => (call.args.mode === 'check' ? 'not-done' : (refuseFiles(call) ?? 'done')),
  'install-updates': installUpdates,
  'tidy-updates': tidyUpdates,
};
