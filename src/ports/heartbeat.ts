/** Port for the service that notices when Lockstep's heartbeats stop. Errors are returned as values, and never contain its URL. */
import type { Result } from '../domain/common/result.ts';

export interface HeartbeatReceiver {
  /** The error is a sentence that says why the heartbeat was not accepted. */
  send(): Promise<Result<null, string>>;
}
