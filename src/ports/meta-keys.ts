/**
 * Every key of the `meta` table, which holds state that has no table of its own. The keys are part of the database
 * format: never change one. The module that writes a value also parses it.
 *
 * Archiving a run or an incident deletes every key that has its ID as a colon-separated segment.
 */
import type { ClusterName, IncidentId, RunId } from '../domain/common/ids.ts';

export const META_KEYS = {
  /** The ID of this installation, written into lock files. */
  installation: 'installation',
  /** The secret from which button tokens are derived. */
  tokenKey: 'token-key',
  /** The version of Lockstep that last opened the database. */
  codeVersion: 'lockstep-version',
  /** The last archived timeline entry. A trigger in the migrations reads this key too. */
  lastArchivedEntry: 'archived',
  /** Counts of archived runs by strategy and state, so that metrics do not decrease. */
  archivedRunCounts: 'archived-runs',
  /** The sequence number of the last timeline entry that the webhook has been given. */
  webhookCursor: 'webhook-cursor',

  /** The chats, webhook and metrics that the service had at its last start. */
  alertOutlets: 'alert-outlets',

  /** Since when and why the webhook has been failing. */
  webhookFailure: 'webhook-failure',
  /** The outcome of the service's last heartbeat. */
  heartbeat: 'heartbeat',
  /** When the database was last restored from a backup (ms). */
  restoredAt: 'restored-at',
  /** Only an incident that was resolved after this time (ms) gets a reminder of its report. A migration sets it. */
  reportRemindersAfter: 'report-reminders-after',
  /** The groups of clusters that became unreachable together. */
  sharedOutages: 'shared-outages',
  /** The record of problems, and the member states of the last probe. */
  problems: (cluster: ClusterName) => `problems:${cluster}`,
  /** The members that runs have declared dead. */
  declaredDead: (cluster: ClusterName) => `declared-dead:${cluster}`,
  /** The instances that runs stopped before they ended early, and their other undone work. */
  interruptedInstances: (cluster: ClusterName) => `interrupted:${cluster}`,
  /** The kernels and packages with which a host has failed, and the boots of the open run's hosts. */
  failedUpdates: (cluster: ClusterName) => `failed-updates:${cluster}`,
  /** The packaging that the last probe found, unless it is the snap. */
  packaging: (cluster: ClusterName) => `packaging:${cluster}`,
  /** What monitoring has reported. */
  watchState: (cluster: ClusterName) => `watch:${cluster}`,
  /** Monitoring settings made with the `watch` command. */
  watchSetting: (cluster: ClusterName) => `watch-setting:${cluster}`,
  /** The last answers of the snap store about available updates. */
  updateChecks: (cluster: ClusterName) => `offers:${cluster}`,
  /** The last readings of the hosts' pending updates. */
  hostUpdates: (cluster: ClusterName) => `host-updates:${cluster}`,
  /** The next round of the update schedule, and what has become of its request. */
  updateRound: (cluster: ClusterName) => `update-round:${cluster}`,
  /** The run whose remaining hosts are yet to be requested for the next maintenance window. */
  runWithHostsLeft: (cluster: ClusterName) => `hosts-left:${cluster}`,
  /** When the snap files staged on the members are due for cleanup (ms). */
  stagedUntil: (cluster: ClusterName) => `staged:${cluster}`,
  /** The chat location of the card that shows the progress of staging a snap. */
  stagingCard: (cluster: ClusterName) => `staging-card:${cluster}`,
  /** The same two for the packages of `update-hosts`. */
  updatesStagedUntil: (cluster: ClusterName) => `updates-staged:${cluster}`,
  updatesStagingCard: (cluster: ClusterName) => `updates-staging-card:${cluster}`,
  /** The runs whose staged updates the last cleanup has kept, joined by commas. */
  updatesKept: (cluster: ClusterName) => `updates-kept:${cluster}`,

  /** The cluster, run or incident that a chat message is about, unless the message is a stored card. */
  threadSubject: (platform: string, channel: string, message: string) => `thread:${platform}:${channel}:${message}`,

  /** The command of a button whose token is too short for it. */
  buttonCommand: (signature: string) => `button:${signature}`,

  /** The problems and instances that the incident owns. */
  incidentRecord: (incident: IncidentId) => `incident-record:${incident}`,

  /** The chat account of the incident's lead. */
  incidentLead: (incident: IncidentId) => `incident-lead:${incident}`,

  /** The members that the run does not lock, because they cannot write. */
  unlockedMembers: (run: RunId) => `unlocked:${run}`,
  /** Whether the run's strategy was the recommended one, and the alternatives. */
  recommendation: (run: RunId) => `offer:${run}`,
  /** An approver's account and groups at the time of the approval. */
  approver: (run: RunId, by: string) => `giver:${run}:${by}`,
  /** An approver's account and groups at the time of a renewed approval. */
  renewalApprover: (run: RunId, by: string, at: number) => `renewal-giver:${run}:${by}:${at}`,
  /** When the run's lease expires (ms), or 0 if it was revoked. */
  leaseExpiry: (run: RunId) => `run-held-until:${run}`,
  /** The state of the members when the run started, for the final verification. */
  runStart: (run: RunId) => `run-start:${run}`,
  /** What the run was to do to each instance, as they were at its start. */
  startFates: (run: RunId) => `run-fates:${run}`,
  /** What has happened to each instance during the run. */
  runInstances: (run: RunId) => `run-instances:${run}`,
  /** The network state of a member's instances before the run changed it. */
  instanceReadings: (run: RunId, member: string) => `instance-readings:${run}:${member}`,
  /** What made the host's reboot due, as JSON. */
  rebootCause: (run: RunId, member: string) => `reboot-cause:${run}:${member}`,
  /** When the run's backups were pruned (ms). */
  backupsPruned: (run: RunId) => `backups-pruned:${run}`,
} as const;
