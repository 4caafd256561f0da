import type { ClusterObservation, PackagingId } from '../../../src/domain/observation/observation.ts';

/** Gives the members a package in place of the snap, and drops what only a snap can show. */
export function repackage(
  observation: ClusterObservation,
  packaging: PackagingId,
  member?: string,
): ClusterObservation {
  const members = observation.members.map((one) => {
    if (one.facts?.install !== 'snap' || (member !== undefined && one.member !== member)) return one;
    const {
      snap,
      storeClosed: _,
      keptVersions: __,
      staged: ___,
      snapZfs: ____,
      companions: _____,
      ...facts
    } = one.facts;
    const current = facts.binaries.filter(({ revision }) => revision === snap?.revision);
    const rename = (text: string) => text.replaceAll(/\S*snap\S*/g, 'x').replaceAll(/lxd/gi, 'x');
    return {
      ...one,
      facts: {
        ...facts,
        install: 'package',
        packaging,
        package: facts.package ?? { version: snap?.version ?? '1', isConfigured: true, shutsDownInstances: true },
        snap: null,
        changes: [],
        stateFile: null,
        stopKnowsCrashed: true,
        extensionBump: null,
        binaries: current.map((binary) => ({ ...binary, revision: '0', path: '/daemon' })),
        process: facts.process && { ...facts.process, exe: '/daemon' },
        leftovers: facts.leftovers && { ...facts.leftovers, lxdDebug: false, recoveryTarball: false },
        failedParts: facts.failedParts.filter(({ part, text }) => !/snap|lx[cd]/i.test(part + text)),
        ...(facts.warnings && { warnings: facts.warnings.map((each) => ({ ...each, message: rename(each.message) })) }),
        log: facts.log.map((line) => ({ ...line, text: rename(line.text), said: line.said && rename(line.said) })),
      },
    };
  });
  return { ...observation, members, packaging };
}
