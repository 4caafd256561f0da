/** Builds all card samples of one platform in page order. */
import { buildIncidentSamples } from './incident-samples.ts';
import { buildListingSamples } from './listing-samples.ts';
import { buildStatusSamples } from './status-samples.ts';
import type { CardSample } from './card-sample.ts';
import { buildOkToStopSamples } from './ok-to-stop-samples.ts';
import { buildProcedureSamples } from './procedure-samples.ts';
import { buildRebootSamples } from './reboot-samples.ts';
import { buildRecoverySamples } from './recovery-samples.ts';
import type { ChatPlatform } from './stage.ts';
import { buildUpdateSamples } from './update-samples.ts';
import { buildUpgradeSamples } from './upgrade-samples.ts';

const GROUPS = [
  'Status',
  'Lists and logs',
  'Planning',
  'Running',
  'Upgrading',
  'Updating hosts',
  'Procedures',
  'Incidents',
  'Reports',
  'Home tab',
  'Edge cases',
];

export async function buildCardSamples(platform: ChatPlatform): Promise<readonly CardSample[]> {
  const all = [
    ...(await buildStatusSamples(platform)),
    ...(await buildListingSamples(platform)),
    ...buildOkToStopSamples(),
    ...(await buildRecoverySamples(platform)),
    ...(await buildUpgradeSamples(platform)),
    ...(await buildUpdateSamples(platform)),
    ...(await buildRebootSamples(platform)),
    ...(await buildProcedureSamples(platform)),
    ...(await buildIncidentSamples(platform)),
  ];
  const supported = platform === 'slack' ? all : all.filter(({ place }) => place !== 'home');
  return supported.toSorted((one, other) => GROUPS.indexOf(one.group) - GROUPS.indexOf(other.group));
}
