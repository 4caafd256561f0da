/** Sets up a lab's members for an access mode, with the script that `lockstep member-setup` prints. */
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { readVersion } from '../../../src/cli/shared/installation.ts';
import { buildSetupScript } from '../../../src/cli/member-setup/script.ts';
import { DEFAULT_USER } from '../../../src/cli/member-setup/settings.ts';
import { STEP_GROUPS, type StepGroup } from '../../../src/domain/plan/step-groups.ts';
import type { AccessMode } from '../../../src/domain/observation/cluster-config.ts';
import { renderClustersYaml } from '../../tools/lab/clusters-yaml.ts';
import type { Lab } from '../../tools/lab/lab.ts';

export interface AccessOptions {
  /** The step groups that `restricted` members allow. Defaults to all. */
  readonly groups?: readonly StepGroup[];
  /** Defaults to all members. */
  readonly members?: readonly string[];
}

/**
 * Returns the path of a configuration for this mode. Call it after `lab.scenario` or `lab.reset`, which undo it. The
 * lab's key then logs in as `lockstep-member`, and `journalctl -t lockstep-member` shows the program's journal lines.
 */
export async function setUpAccess(lab: Lab, mode: AccessMode, options: AccessOptions = {}): Promise<string> {
  if (mode === 'shell') return lab.configPath;
  const { groups = STEP_GROUPS, members = lab.members.map(({ name }) => name) } = options;
  const key = (await readFile(`${lab.key}.pub`, 'utf8')).split(' ').slice(0, 2).join(' ');
  const script = buildSetupScript(
    {
      action: 'install',
      user: DEFAULT_USER,
      keys: [key],
      otherKeys: 'remove',
      from: null,
      groups: mode === 'read-only' ? [] : groups,
      policy: 'replace',
    },
    readVersion(),
  );
  await Promise.all(members.map((member) => lab.runOnDisk(member, script)));
  const path = join(lab.place.dir, `clusters-${mode}.yaml`);
  await writeFile(path, renderClustersYaml(lab, mode));
  return path;
}
