/**
 * Branded identifiers. A plain string becomes an identifier only through a validating parser (the configuration for
 * names, `Ids` for generated ids), so that user input cannot accidentally be used as a member name. Also builds the
 * header that ties a patch file to its run.
 */
declare const brand: unique symbol;
type Brand<Name extends string> = string & { readonly [brand]: Name };

export type ClusterName = Brand<'ClusterName'>;
/** A member name as shown by `lxc cluster list` and stored in the `nodes` table. */
export type MemberName = Brand<'MemberName'>;
/** `r` followed by six characters from [0-9a-z]. */
export type RunId = Brand<'RunId'>;
/** `i` followed by six characters from [0-9a-z]. */
export type IncidentId = Brand<'IncidentId'>;

/**
 * Cluster names are defined by Lockstep. The pattern is strict because they are typed in chat and used in file names.
 */
export const CLUSTER_NAME_PATTERN = /^[A-Za-z0-9](?:[A-Za-z0-9._-]{0,61}[A-Za-z0-9])?$/;
/**
 * Accepts the member names that LXD accepts (`lxd/api_cluster.go`). LXD reserves only `none` and names that start with
 * @.
 */
export const MEMBER_NAME_PATTERN = /^(?!@|none$)[^\s\p{C}](?:[^\p{C}\p{Zl}\p{Zp}]{0,253}[^\s\p{C}])?$/u;
export const RUN_ID_PATTERN = /^r[0-9a-z]{6}$/;
export const INCIDENT_ID_PATTERN = /^i[0-9a-z]{6}$/;

export function requireClusterName(text: string): ClusterName {
  if (!CLUSTER_NAME_PATTERN.test(text)) throw new Error(`invalid cluster name: ${JSON.stringify(text)}`);
  return text as ClusterName;
}

export function requireMemberName(text: string): MemberName {
  if (!MEMBER_NAME_PATTERN.test(text)) throw new Error(`invalid member name: ${JSON.stringify(text)}`);
  return text as MemberName;
}

export function requireRunId(text: string): RunId {
  if (!RUN_ID_PATTERN.test(text)) throw new Error(`invalid run id: ${JSON.stringify(text)}`);
  return text as RunId;
}

export function requireIncidentId(text: string): IncidentId {
  if (!INCIDENT_ID_PATTERN.test(text)) throw new Error(`invalid incident id: ${JSON.stringify(text)}`);
  return text as IncidentId;
}

/** Returns the first line of a run's patch file, an SQL comment by which the run recognizes its own file. */
export function buildPatchHeader(run: RunId): string {
  return `-- lockstep ${requireRunId(run)}`;
}

export function memberNames(members: readonly { readonly member: MemberName }[]): readonly MemberName[] {
  return members.map((one) => one.member);
}
