/** Step that saves a member's settings and prepares it for an upgrade, before any member changes version. */
import type { StepParamsOf } from '../../domain/plan/step-type.ts';
import { encodeMemberName, requireRevision } from '../snap-arguments.ts';
import type { StepType } from './step-definition.ts';

type PrepareUpgradeParams = StepParamsOf<'prepare-upgrade'>;

export const prepareUpgrade: StepType<PrepareUpgradeParams> = {
  effect: 'idempotent',
  /** Allows for several snapd requests on a busy host, and possibly for copying the current snap file (120 MB). */
  timeoutMs: () => 240_000,
  trustsEarlyCheck: true,
  buildArguments: (params) => ({
    revision: requireRevision(params.revision),
    member: encodeMemberName(params.member),
    channel: requireValidChannel(params) || undefined,
  }),
};

const CHANNEL = /^[a-z0-9][a-z0-9./-]{0,60}$/;

function requireValidChannel({ channel = '' }: PrepareUpgradeParams): string {
  if (channel !== '' && !CHANNEL.test(channel)) throw new Error('invalid snap channel');
  return channel;
}
