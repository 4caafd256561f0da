/** What findings and setup messages both say about `lockstep-member`. */

export const PROGRAM_PATH = '/usr/local/bin/lockstep-member';

export const UPDATE_PROGRAM_COMMAND = 'lockstep update-program';

/** The command keeps the groups that a member already allows. Without a cluster, it asks for one if there are several. */
export function formatAddGroups(groups: readonly string[], cluster: string | null): string {
  return `lockstep init ${cluster === null ? '' : `--name ${cluster} `}--add-groups ${groups.join(',')}`;
}
