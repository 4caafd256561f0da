/**
 * The cluster facts that a plan depends on. They are collected at planning time and again when the run starts, so that
 * any change can be reported. Volatile values (heartbeats, restart counters, PIDs, log timestamps, clocks, the
 * momentary state of a crash-looping daemon) are excluded, because they would invalidate every approval. Replanning
 * covers the remaining conditions.
 */
import { canonicalJson, sha256 } from '../common/canonical-json.ts';
import type { Diagnosis, MemberAssessment } from '../diagnosis/types.ts';
import type { PlanFact, ChangedFact } from './plan-params.ts';
import type { ClusterObservation, MemberFacts, MemberObservation } from '../observation/observation.ts';
import { getLastKnown, isLive } from '../cluster/freshness.ts';

/** Collects the facts from a probe. Facts that could not be read are omitted, so they never count as changed. */
export function collectPlanFacts(observation: ClusterObservation, diagnosis: Diagnosis): readonly PlanFact[] {
  return [
    ...diagnosis.members.flatMap((assessment) => collectMemberFacts(assessment, observation.members)),
    ...collectRowFacts(diagnosis),
    ...collectHealingFacts(observation),
  ];
}

type Probed = { readonly observation: ClusterObservation; readonly diagnosis: Diagnosis };
type PlanShape = { readonly operation?: unknown };

/**
 * An operation takes no facts from a dump on disk. A dump can predate the last join, so it would differ from the live
 * database as soon as that stops or starts responding.
 */
export function collectFactsOf({ operation }: PlanShape, { observation, diagnosis }: Probed): readonly PlanFact[] {
  const ignoresRows = operation !== undefined && !isLive(diagnosis.rows);
  return collectPlanFacts(observation, ignoresRows ? { ...diagnosis, rows: null } : diagnosis);
}

/** Lists those of a plan's facts that have changed. */
export function listChangedPlanFacts(plan: PlanShape, facts: readonly PlanFact[], now: Probed): readonly ChangedFact[] {
  return listChangedFacts(facts, collectFactsOf(plan, now));
}

/**
 * Returns a plan's stored facts. The list is empty for plans from older Lockstep versions, which stored facts as text
 * or not at all.
 */
export function getStoredFacts({ facts }: { readonly facts?: StoredFacts }): readonly PlanFact[] {
  return isList(facts) ? facts : [];
}

export type StoredFacts = readonly PlanFact[] | Readonly<Record<string, string>>;

function isList(facts: StoredFacts | undefined): facts is readonly PlanFact[] {
  return Array.isArray(facts);
}

/** Lists the facts that are present in both lists with different values. */
export function listChangedFacts(before: readonly PlanFact[], now: readonly PlanFact[]): readonly ChangedFact[] {
  return before.flatMap((was) => {
    const found = now.find(({ of, about }) => of === was.of && about === was.about);
    return found === undefined || canonicalJson(found) === canonicalJson(was) ? [] : [{ was, now: found }];
  });
}

/** Returns a list with one fact, or an empty list if the value `is` could not be read. */
function factIfKnown<K extends PlanFact['of']>(
  of: K,
  about: string,
  is: Extract<PlanFact, { readonly of: K }>['is'] | null | undefined,
): readonly PlanFact[] {
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- the parameter types tie `is` to the kind `of`
  return is === null || is === undefined ? [] : [{ of, about, is } as PlanFact];
}

function collectMemberFacts(
  assessment: MemberAssessment,
  observations: readonly MemberObservation[],
): readonly PlanFact[] {
  const { member, installed, version, revision, architecture } = assessment;
  const observation = observations.find((one) => one.member === member);
  const names = installed?.names ?? null;
  return [
    ...factIfKnown('address', member, observation === undefined ? null : `${observation.host}:${observation.port}`),
    ...factIfKnown('build', member, version === null ? null : { version, revision }),
    ...factIfKnown('architecture', member, architecture),
    ...factIfKnown('extensions', member, installed?.extensions),
    ...factIfKnown('schema', member, installed?.schema),
    ...factIfKnown('extension-names', member, names === null ? null : fingerprint(names.join('\n'))),
    ...(observation?.facts ? collectHostFacts(member, observation.facts) : []),
  ];
}

/**
 * Collects only facts that come from files, systemd units and snapd. Answers from the LXD daemon are intermittent
 * during a crash loop.
 */
function collectHostFacts(
  member: string,
  { install, packaging, snap, leftovers, stopKnowsCrashed }: MemberFacts,
): readonly PlanFact[] {
  const patch = leftovers?.patchGlobal ?? null;
  return [
    ...factIfKnown('installation', member, packaging ?? install),
    ...factIfKnown('channel', member, snap?.tracking),
    ...factIfKnown('held', member, snap?.held),
    ...factIfKnown(
      'patch-file',
      member,
      leftovers === null ? null : { mark: patch === null ? null : fingerprint(patch) },
    ),
    ...factIfKnown('local-patch-file', member, leftovers?.patchLocal),
    ...factIfKnown('recovery-tarball', member, leftovers?.recoveryTarball),
    ...factIfKnown('lxd-debug', member, leftovers?.lxdDebug),
    ...factIfKnown('stop-ends-crashed', member, stopKnowsCrashed),
  ];
}

function collectRowFacts({ rows }: Diagnosis): readonly PlanFact[] {
  if (rows === null) return [];
  const names = rows.rows.map(({ name }) => name).toSorted();
  return [
    ...factIfKnown('database-schema', '', rows.databaseSchema),
    ...factIfKnown('rows', '', names),
    ...rows.rows
      .map(getLastKnown)
      .flatMap(({ name, id, address, schema, apiExtensions, state }) =>
        factIfKnown('row', name, { id, address, schema, apiExtensions, state }),
      ),
  ];
}

/**
 * `cluster.healing_threshold` is a plan fact because the plan restores that exact value. The list is empty if no member
 * could report it.
 */
function collectHealingFacts({ members }: ClusterObservation): readonly PlanFact[] {
  const thresholds = members.flatMap(({ facts }) =>
    facts === null || facts.settings === null ? [] : [facts.settings.healingThresholdS ?? 0],
  );
  return thresholds.length === 0 ? [] : factIfKnown('healing', '', Math.max(0, ...thresholds));
}

/** Returns a short hash that identifies a text without revealing its content. */
function fingerprint(text: string): string {
  return sha256(text).slice(0, 12);
}
