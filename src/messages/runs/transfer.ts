/** Text about files that a run copies between members. */
import { formatMebibytes, listAll } from '../../text/grammar.ts';
import type { Packaging } from '../../domain/observation/packaging.ts';
import { formatShellCommand } from '../../text/shell-commands.ts';

interface TransferProgress {
  readonly run: string;
  readonly file: string;
  readonly from: string;
  readonly to: string;
  readonly copiedBytes: number;
  readonly totalBytes: number;
}

export function formatTransferProgress({ run, file, from, to, copiedBytes, totalBytes }: TransferProgress): string {
  return `Run ${run} is copying the ${file} from ${from} to ${to}: ${formatMebibytes(copiedBytes)} of ${formatMebibytes(totalBytes)}.`;
}

export function formatTransferStopped(): string {
  return 'copying was stopped';
}

export function formatTransferLeftovers(run: string, members: readonly string[], pkg: Packaging): string {
  return `Copied files that hold secrets may remain on ${listAll(members)}. Remove them there: ${formatShellCommand({ of: 'remove-transfers', run }, pkg)}.`;
}
