/** Builds the install script for a member from its settings, the member program and `install.sh`. */
import type { StepGroup } from '../../domain/plan/step-groups.ts';
import { buildInstalledProgram } from '../../lxd/program.ts';
import { buildRootScript } from '../shared/root-script.ts';

export interface InstallSettings {
  readonly action: 'install';
  readonly user: string;
  /** Each is `TYPE BASE64`. */
  readonly keys: readonly string[];
  /** What happens to keys that are already authorized and not in `keys`. */
  readonly otherKeys: 'keep' | 'remove';
  /** Addresses and networks separated by commas, `any`, or null to keep the member's current restriction. */
  readonly from: string | null;
  /** Empty for read-only access. */
  readonly groups: readonly StepGroup[];
  /** What happens to the step groups that the keys already have. */
  readonly policy: 'keep' | 'replace';
}

export type SetupSettings =
  | InstallSettings
  | { readonly action: 'remove'; readonly user: string }
  | { readonly action: 'update' };

const PROGRAM_END = 'END_OF_LOCKSTEP_MEMBER';

export function buildSetupScript(settings: SetupSettings, version: string): string {
  return buildRootScript({
    command: 'member-setup',
    version,
    variables: toVariables(settings),
    source: new URL('install.sh', import.meta.url),
    functions: settings.action === 'remove' ? '' : formatProgramFunction(buildInstalledProgram({ version })),
  });
}

function toVariables(settings: SetupSettings): Readonly<Record<string, string>> {
  if (settings.action === 'update') return { ACTION: settings.action, ACCOUNT: '' };
  const common = { ACTION: settings.action, ACCOUNT: settings.user };
  if (settings.action === 'remove') return common;
  return {
    ...common,
    KEYS: settings.keys.join('\n'),
    OTHER_KEYS: settings.otherKeys,
    FROM: settings.from ?? '',
    ALLOW: settings.groups.join(' '),
    POLICY: settings.policy,
  };
}

function formatProgramFunction(program: string): string {
  return `\nprint_program() {\n  cat <<'${PROGRAM_END}'\n${program}${PROGRAM_END}\n}\n`;
}
