/** Runs the `doctor` check of each configured channel. */
import pLimit from 'p-limit';
import type { DoctorCheck } from '../../app/context/deps.ts';

/** Each concurrent request opens a TLS connection, and a hundred handshakes at once stall the service. */
const MAX_CONCURRENT_CHECKS = 8;

export function checkChannels<Channel>(
  channels: readonly Channel[],
  check: (channel: Channel) => Promise<DoctorCheck>,
): Promise<readonly DoctorCheck[]> {
  return pLimit(MAX_CONCURRENT_CHECKS).map(channels, check);
}
