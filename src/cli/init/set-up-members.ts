/** Runs the script of `lockstep member-setup` on members, and reports the result for each. */
import { err, ok, type Result } from '../../domain/common/result.ts';
import type { Hint } from '../../text/hint.ts';
import { derivePublicKeys } from '../member-setup/public-keys.ts';
import { buildSetupScript } from '../member-setup/script.ts';
import { readVersion } from '../shared/installation.ts';
import { formatSshError } from './admin-ssh.ts';
import type { Dialog } from './dialog.ts';
import type { DiscoveredMember } from './discovery.ts';
import type { MemberPolicy } from './member-policies.ts';
import type { InitOptions } from './options.ts';
import type { RootShell } from './root-shell.ts';
import type { Target } from './target.ts';

/** Returns the script for a member that was reached. */
type ScriptBuilder = (member: string) => string;

/** Other keys are kept, because another Lockstep installation may already use these members. */
export function prepareScripts(
  { access }: InitOptions,
  target: Target,
  policies: readonly MemberPolicy[],
): Result<ScriptBuilder, Hint> {
  const keys = derivePublicKeys(target.keyPath);
  if (!keys.ok) return keys;
  const settings = { user: target.user, keys: keys.value, from: access.from };
  return ok((member) => {
    const chosen = policies.find((each) => each.member === member);
    if (chosen === undefined) throw new Error(`no policy was chosen for ${member}`);
    const { groups, policy } = chosen;
    return buildSetupScript({ action: 'install', otherKeys: 'keep', ...settings, groups, policy }, readVersion());
  });
}

export interface ReachedMember {
  readonly label: string;
  readonly shell: RootShell;
  /** The command with which the administrator can log in. */
  readonly sshCommand: string;
}

interface ScriptOutput {
  readonly hasChanged: boolean;
  /** Standard output, without the last line. */
  readonly lines: readonly string[];
  readonly stderr: string;
}

export async function runSetupScript(
  { label, shell, sshCommand }: ReachedMember,
  script: string,
): Promise<Result<ScriptOutput, Hint>> {
  const output = await shell(script);
  const lines = output.stdout.toString().trimEnd().split('\n');
  const result = lines.pop();
  if (output.code === 0 && (result === 'changed' || result === 'unchanged'))
    return ok({ hasChanged: result === 'changed', lines, stderr: output.stderr });
  const [error = '', next] = formatSshError(output).split(' Next: ');
  return err({ text: `The setup failed on ${label}: ${error.replace(/^error: /, '')}`, next: next ?? sshCommand });
}

export interface SetupResult {
  readonly failures: readonly Hint[];
  /** The names of the members that are set up. */
  readonly succeeded: readonly string[];
  /** Whether a member accepts only certificates, which the built-in client cannot present. */
  readonly needsCertificate: boolean;
}

/** The lines of the script's output that only list its changes, or state its result. */
const ROUTINE_LINE = /^(?:wrote |created |access: |$)/;
const MAX_NOTE_LINES = 40;

export async function setUpMembers(
  dialog: Dialog,
  members: readonly DiscoveredMember[],
  buildScript: ScriptBuilder,
): Promise<SetupResult> {
  const failures: Hint[] = [];
  const succeeded: string[] = [];
  let needsCertificate = false;
  for (const { name, route, shell } of members) {
    const output = shell.ok
      ? await runSetupScript({ label: name, shell: shell.value, sshCommand: route?.command ?? '' }, buildScript(name))
      : shell;
    if (!output.ok) {
      dialog.print(`${name}: ${shell.ok ? 'failed' : 'skipped'}`);
      failures.push(output.error);
      continue;
    }
    const { hasChanged, lines, stderr } = output.value;
    const notes = [...lines, ...stderr.split('\n')].filter((line) => !ROUTINE_LINE.test(line));
    dialog.print(
      `${name}: ${hasChanged ? 'set up' : 'already up to date'}, ${lines.at(-1) ?? ''}`,
      ...notes.slice(0, MAX_NOTE_LINES).map((line) => `  ${line}`),
    );
    succeeded.push(name);
    needsCertificate ||= stderr.includes('[certificates-only]');
  }
  return { failures, succeeded, needsCertificate };
}
