/** `renew-certificate` as steps for a person. */
import { memberNames } from '../../domain/common/ids.ts';
import type { ManualStep } from '../../domain/remediation/shell-command.ts';
import { change, expire, listNames, on, part } from '../shared/by-hand.ts';
import { listHealingRisks } from '../shared/healing.ts';
import type { PlannerContext, ReachedMember } from '../shared/planner-context.ts';
import type { Renewal } from './selection.ts';

export function renewByHand(context: PlannerContext, renewal: Renewal): readonly ManualStep[] {
  const { method, origin, source, members } = renewal;
  const [isSupplied, usesApi] = [origin === 'supplied', method === 'api'];
  const offsets = members.map(({ facts }) => facts.clockOffsetMs ?? 0);
  const waitS = Math.round((Math.max(...offsets) - Math.min(...offsets)) / 1000) + 2;
  const restarted = usesApi ? [] : members;
  const receivers = restarted.filter((one) => one !== source);
  const risks = listHealingRisks(context, memberNames(restarted));
  // The only other patch files that pass the guards already defer healing.
  const deferring = risks.filter(({ facts }) => (facts.leftovers?.patchGlobal ?? null) === null);
  const locate = ({ member, host }: ReachedMember) => ({
    host,
    port: context.input.observation.members.find((one) => one.member === member)?.port ?? 22,
  });
  const copy = (to: ReachedMember) => ({ of: 'copy-certificate', from: locate(source), to: locate(to) }) as const;
  const restart = ({ phase }: ReachedMember) =>
    phase === 'stopped'
      ? ({ of: 'start', isReset: true } as const)
      : ({ of: 'end-daemon', waitS: phase === 'serving' ? 30 : 1 } as const);
  return [
    ...part(`Back up the certificate and its key on ${listNames(members)}`, on(members, { of: 'back-up-certificate' })),
    ...part(
      `On ${source.member}, install ${isSupplied ? 'the supplied' : 'a new'} certificate${usesApi ? ' for all members, which needs no restart' : ''}, and give it to the clients that have pinned the old one`,
      change(context, method === 'repair' ? [] : [source], { of: 'new-certificate', isSupplied, usesApi, waitS }),
    ),
    ...part(
      `From a machine that can log in to the members, copy the certificate and its key from ${source.member} to ${listNames(receivers)}`,
      receivers.map((to) => ({ member: null, run: expire(context, [copy(to)]) })),
    ),
    ...part(
      `${deferring.length === 0 ? 'Restart' : 'Defer automatic healing for five minutes with a patch file, and then restart'} ${context.pkg.product} on ${listNames(restarted)} without waiting in between, which leaves the instances running`,
      change(context, deferring, { of: 'defer-healing' }),
      ...restarted.map((one) => change(context, [one], restart(one))),
    ),
    ...part(
      `Wait until ${context.pkg.product} is ready${risks.length === 0 ? '' : ', and then remove the patch files that it has not used'}`,
      on(restarted, { of: 'await-ready' }),
      on(risks, { of: 'remove-patch' }),
    ),
  ];
}
