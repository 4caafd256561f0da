/** The commands that undo a host's update, on a run's card and in its Details view. */
import { getPackaging } from '../../domain/observation/packaging.ts';
import type { Run } from '../../domain/run/run.ts';
import { findLeadingSuspicion } from '../../messages/cards/run-now.ts';
import { REMEDIATION_CARD } from '../../messages/remediation-steps.ts';
import { findHoldOnOthers, type HostCommands, listWaysBack, WAY_BACK } from '../../messages/runs/updated-hosts.ts';
import { listTruncated } from '../../text/grammar.ts';
import { formatShellCommand } from '../../text/shell-commands.ts';
import { text, verbatim } from '../build.ts';
import type { Block } from '../message.ts';

/** The commands for many packages are only in Details. */
const MAX_CARD_COMMAND_LENGTH = 400;

/** Builds the commands that belong to the card's Now line, or says where they are. */
export function cardWayBackBlocks(run: Run): readonly Block[] {
  const leading = findLeadingSuspicion(run);
  const [way] = leading === undefined ? [] : listWaysBack(run, leading);
  if (way !== undefined && fitsCard(run, way)) return [commandBlock(run, way, WAY_BACK.onlyIfOthersOnline())];
  if (run.explanation?.some(({ code }) => code === 'update-suspected')) return [text(WAY_BACK.inDetails())];
  const hold = findHoldOnOthers(run);
  if (hold === undefined) return [];
  return [text(hold.text), fitsCard(run, hold) ? commandBlock(run, hold) : text(WAY_BACK.holdInDetails())];
}

export function fullWayBackBlocks(run: Run): readonly Block[] {
  const suspicion = run.explanation?.find((event) => event.code === 'update-suspected');
  const ways = [...(suspicion === undefined ? [] : listWaysBack(run, suspicion)), findHoldOnOthers(run) ?? []].flat();
  return [
    ...ways.flatMap((way) => [text(way.text), commandBlock(run, way)]),
    ...(suspicion === undefined ? [] : [text(WAY_BACK.rebootRisk(suspicion.member))]),
    ...(suspicion === undefined || run.state !== 'paused' ? [] : [text(WAY_BACK.afterRetry(suspicion.member))]),
  ];
}

function fitsCard(run: Run, way: HostCommands): boolean {
  return formatChain(run, way).length <= MAX_CARD_COMMAND_LENGTH;
}

function commandBlock(run: Run, way: HostCommands, condition = ''): Block {
  return verbatim(formatChain(run, way), `${REMEDIATION_CARD.runOn(listTruncated(way.members))}${condition}`);
}

/** The lines are one command, so that a host is not rebooted after a failure, and no question of apt's reads the next line. */
function formatChain({ plan }: Run, { commands }: HostCommands): string {
  return commands.map((command) => formatShellCommand(command, getPackaging(plan))).join(' &&\n');
}
