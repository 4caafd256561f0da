/**
 * On the host of a service, only root can use its configuration, and only the administrator has an SSH login on the members.
 * A command that needs both therefore runs itself again with sudo, and starts ssh as the user who entered it.
 */
import { spawnSync } from 'node:child_process';
import { CALLER_PID } from '../../config/caller.ts';
import { findNamedConfig } from '../../config/locations.ts';
import { SUDO_MESSAGES } from '../../messages/cli/init.ts';
import { defaultsToService } from '../shared/setup.ts';
import { printStderr, reportUsageError } from '../shared/usage-error.ts';

const INTERRUPTED_EXIT = 130;

/** A configuration that is named is always the user's choice, even on the host of a service. */
export function usesServiceConfig(config: string | undefined): boolean {
  return findNamedConfig(config) === undefined && defaultsToService({});
}

export function needsSudo(config: string | undefined): boolean {
  return process.getuid?.() !== 0 && usesServiceConfig(config);
}

/** Runs this process's command line as root, and returns its exit code. */
export function repeatWithSudo(): number {
  printStderr(SUDO_MESSAGES.repeating());
  const command = ['env', `${CALLER_PID}=${process.pid}`, process.execPath, ...process.argv.slice(1)];
  const { status, error } = spawnSync('sudo', ['--', ...command], { stdio: 'inherit' });
  if (error !== undefined) return reportUsageError(SUDO_MESSAGES.failed(error.message));
  return status ?? INTERRUPTED_EXIT;
}
