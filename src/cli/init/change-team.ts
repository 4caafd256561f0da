/** Changes only the channels and people of a configured cluster, which needs no login on the members. */
import { listPeopleNames } from '../../config/people.ts';
import type { ClusterConfig } from '../../domain/observation/cluster-config.ts';
import { INIT_MESSAGES } from '../../messages/cli/init.ts';
import { reportUsageError } from '../shared/usage-error.ts';
import { INCOMPLETE_EXIT, reloadIfRunning, reportIncomplete, saveConfig } from './apply-plan.ts';
import { addTeam } from './config-edits.ts';
import { type ConfigFile, editConfig } from './config-file.ts';
import type { Dialog } from './dialog.ts';
import { formatPath } from './local-files.ts';
import type { InitOptions } from './options.ts';
import { parseTeam } from './team.ts';

export function changesOnlyTeam({ seed, channels, people, access }: InitOptions): boolean {
  const changesAccess = Object.values(access).some((value) => value !== null);
  return seed === null && channels.length + people.length > 0 && !changesAccess;
}

export async function changeTeam(
  dialog: Dialog,
  options: InitOptions,
  file: ConfigFile,
  configured: ClusterConfig,
): Promise<number> {
  const target = { name: configured.name, configured, knownPeople: listPeopleNames(file.existing?.text ?? '') };
  const team = parseTeam(options, target.knownPeople);
  const config = team.ok ? editConfig(file, addTeam(target, team.value)) : team;
  if (!config.ok) return reportUsageError(config.error);
  const { diff } = config.value;
  dialog.print(
    `Plan for the cluster "${target.name}":`,
    ...INIT_MESSAGES.configChange(formatPath(file.path), 'Change', diff),
  );
  if (options.isDryRun) {
    dialog.print('', INIT_MESSAGES.dryRun());
    return 0;
  }
  if (diff.length > 0 && !options.assumesYes && !(await dialog.confirm(INIT_MESSAGES.confirmChange()))) {
    dialog.print('Nothing was changed.');
    return INCOMPLETE_EXIT;
  }
  const saved = saveConfig(dialog, file, config.value);
  if (!saved.ok) return reportIncomplete(saved.error);
  return (await reloadIfRunning(dialog, file)) ? 0 : INCOMPLETE_EXIT;
}
