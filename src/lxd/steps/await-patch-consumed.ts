/**
 * Step that waits until LXD has consumed `patch.global.sql`. A missing file does not prove that the patch was applied.
 */
import type { StepParamsOf } from '../../domain/plan/step-type.ts';
import { waitTimeoutMs } from '../timeouts.ts';
import { formatWaitSeconds, type ScriptBody } from '../shell/build.ts';
import type { StepType } from './step-definition.ts';

type AwaitPatchConsumedParams = StepParamsOf<'await-patch-consumed'>;

export const awaitPatchConsumed: StepType<AwaitPatchConsumedParams> = {
  effect: 'read',
  timeoutMs: waitTimeoutMs,
  isReverified: true,
  buildArguments: ({ waitS }) => ({ wait: formatWaitSeconds(waitS) }),
  buildScript,
  buildCheck,
};

/**
 * An online LXD never reads the patch file, so the wait also ends when LXD is ready. That happens if another member's
 * patch file has already corrected the nodes table. A later step removes the unread file.
 */
function buildScript({ waitS }: AwaitPatchConsumedParams): ScriptBody {
  return {
    uses: ['state', 'ready'],
    body: `[ -d "$D" ] && [ -x "$D" ] || failed reason=no-database
end=$(($(date +%s) + ${formatWaitSeconds(waitS)})) rounds=0
while [ -e "$D/patch.global.sql" ]; do
  rounds=$((rounds + 1))
  [ $((rounds % 10)) = 0 ] && is_ready && [ -e "$D/patch.global.sql" ] && finish_done file=unread
  [ "$(date +%s)" -lt "$end" ] || waiting reason=still-there
  sleep 0.1
done
finish_done
`,
  };
}

function buildCheck(): ScriptBody {
  return {
    uses: [],
    body: `[ -d "$D" ] && [ -x "$D" ] || finish 0 unknown reason=no-database
if [ -e "$D/patch.global.sql" ]; then finish 0 not-done; fi
finish_done
`,
  };
}
