/**
 * Named points between commits and side effects at which a test can interrupt the engine. A failpoint does nothing
 * unless it is armed on the instance that was passed to the engine. There is no global switch.
 */
export const FAILPOINTS = [
  'after-marker',
  'before-running',
  'before-intent',
  'after-intent',
  'after-exec',
  'after-outcome',
  'before-look',
  'before-verify',
  'before-end',
] as const;

/**
 * Includes the failpoint that only a run with a file transfer reaches: `mid-transfer` comes after each chunk, while the
 * receiving member has an unverified draft.
 */
export const ALL_FAILPOINTS = [...FAILPOINTS, 'mid-transfer'] as const;
export type Failpoint = (typeof ALL_FAILPOINTS)[number];

interface FailpointStep {
  readonly id: string;
  readonly member: string;
}

/** `step` is null for a failpoint that applies to the whole run. */
type FailpointAction = (step: FailpointStep | null) => void | Promise<void>;

export interface Failpoints {
  /** Called by the engine when it reaches the failpoint. */
  hit(name: Failpoint, step?: FailpointStep): Promise<void>;
  /**
   * Runs `action` each time the failpoint is reached, until it is disarmed. Throw to simulate a crash, or never resolve
   * to simulate a hang.
   */
  arm(name: Failpoint, action: FailpointAction): void;
  disarm(name: Failpoint): void;
}

export function createFailpoints(): Failpoints {
  const armed = new Map<Failpoint, FailpointAction>();
  return {
    async hit(name, step) {
      await armed.get(name)?.(step ?? null);
    },
    arm(name, action) {
      armed.set(name, action);
    },
    disarm(name) {
      armed.delete(name);
    },
  };
}
