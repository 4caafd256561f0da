/**
 * The facts that a plan rests on: read when the plan is made and again when it starts, so that a difference can be named. What changes by
 * itself (heartbeats, restart counters, pids, log times, clocks, what a daemon in a crash loop looks like at one moment) stays out, or no
 * approval would ever hold; planning anew asks for the rest.
 */
import { canonicalJson, sha256 } from '../common/canonical.ts';
import type { Diagnosis, MemberAssessment } from '../diagnosis/types.ts';
import type { ClusterObservation, MemberFacts, MemberObservation } from '../observation/observation.ts';
import type { PlanFact } from '../message-params/plan-fact.ts';

/** What could not be read is left out: nothing is known to have changed then. */
export function planFacts(observation: ClusterObservation, diagnosis: Diagnosis): readonly PlanFact[] {
  return [
    ...diagnosis.members.flatMap((assessment) => ofMember(assessment, observation.members)),
    ...ofRows(diagnosis),
    ...healingOf(observation),
  ];
}

/** Empty for a plan of an older Lockstep, which stored them as text or not at all. */
export function factsOf({ facts }: { readonly facts?: StoredFacts }): readonly PlanFact[] {
  return isList(facts) ? facts : [];
}

export type StoredFacts = readonly PlanFact[] | Readonly<Record<string, string>>;

function isList(facts: StoredFacts | undefined): facts is readonly PlanFact[] {
  return Array.isArray(facts);
}

export interface ChangedFact {
  readonly was: PlanFact;
  readonly now: PlanFact;
}

/** Those that are known to be others. */
export function changedFacts(before: readonly PlanFact[], now: readonly PlanFact[]): readonly ChangedFact[] {
  return before.flatMap((was) => {
    const found = now.find(({ of, about }) => of === was.of && about === was.about);
    return found === undefined || canonicalJson(found) === canonicalJson(was) ? [] : [{ was, now: found }];
  });
}

/** `is` as it was read; nothing where it was not. */
function known<K extends PlanFact['of']>(
  of: K,
  about: string,
  is: Extract<PlanFact, { readonly of: K }>['is'] | null | undefined,
): readonly PlanFact[] {
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- the value is that of its name, which the parameters say
  return is === null || is === undefined ? [] : [{ of, about, is } as PlanFact];
}

function ofMember(assessment: MemberAssessment, seen: readonly MemberObservation[]): readonly PlanFact[] {
  const { member, installed, version, revision, architecture } = assessment;
  const observation = seen.find((one) => one.member === member);
  const names = installed?.names ?? null;
  return [
    ...known('address', member, observation === undefined ? null : `${observation.host}:${observation.port}`),
    ...known('build', member, version === null ? null : { version, revision }),
    ...known('architecture', member, architecture),
    ...known('extensions', member, installed?.extensions),
    ...known('schema', member, installed?.schema),
    ...known('extension-names', member, names === null ? null : markOf(names.join('\n'))),
    ...(observation?.facts ? ofFiles(member, observation.facts) : []),
  ];
}

/** Only what is read from files, units and snapd: what a daemon says comes and goes with a crash loop. */
function ofFiles(member: string, { install, snap, leftovers, stopKnowsCrashed }: MemberFacts): readonly PlanFact[] {
  const patch = leftovers?.patchGlobal ?? null;
  return [
    ...known('installation', member, install),
    ...known('channel', member, snap?.tracking),
    ...known('held', member, snap?.held),
    ...known('patch-file', member, leftovers === null ? null : { mark: patch === null ? null : markOf(patch) }),
    ...known('local-patch-file', member, leftovers?.patchLocal),
    ...known('recovery-tarball', member, leftovers?.recoveryTarball),
    ...known('lxd-debug', member, leftovers?.lxdDebug),
    ...known('stop-ends-crashed', member, stopKnowsCrashed),
  ];
}

function ofRows({ rows }: Diagnosis): readonly PlanFact[] {
  if (rows === null) return [];
  const names = rows.rows.map(({ name }) => name).toSorted();
  return [
    ...known('database-schema', '', rows.databaseSchema),
    ...known('rows', '', names),
    ...rows.rows.flatMap(({ name, id, address, schema, apiExtensions, state }) =>
      known('row', name, { id, address, schema, apiExtensions, state }),
    ),
  ];
}

/** A plan says what it puts back: another value is another plan. Nothing where no member could say. */
function healingOf({ members }: ClusterObservation): readonly PlanFact[] {
  const read = members.flatMap(({ facts }) =>
    facts === null || facts.settings === null ? [] : [facts.settings.healingThresholdS ?? 0],
  );
  return read.length === 0 ? [] : known('healing', '', Math.max(0, ...read));
}

/** Tells one text from another, and shows nothing of it. */
function markOf(text: string): string {
  return sha256(text).slice(0, 12);
}
