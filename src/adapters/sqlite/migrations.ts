/**
 * Database schema migrations: `MIGRATIONS[n]` upgrades `user_version` n to n + 1. Never edit a released migration.
 * Append a new one instead, even an empty one, whenever the last release could misread what is now stored.
 * A migration that SQL cannot express is a function. It imports none of the domain's tables, because those change, and it
 * does not fail for a damaged value.
 *
 * Each index of the timeline adds a page write to every durable append, so add one only for a query that needs it.
 */
import type { Database } from './driver.ts';
import { convertMutes } from './format-13/mutes.ts';
import { convertNotices } from './format-13/notices.ts';
import { convertProblemRecords } from './format-13/problem-records.ts';
import { convertRunTexts } from './format-13/run-texts.ts';
import { convertInstanceRecords } from './format-14/instance-records.ts';

const VERSION_1 = `
CREATE TABLE run (
  ordinal INTEGER PRIMARY KEY,
  id TEXT NOT NULL UNIQUE,
  cluster TEXT NOT NULL,
  strategy TEXT NOT NULL,
  state TEXT NOT NULL CHECK (state IN ('drafted','awaiting-approval','approved','running','paused','succeeded','failed',
    'rolled-back','aborted','rejected','expired','superseded','stale')),
  plan TEXT NOT NULL CHECK (json_valid(plan)),
  compiled TEXT NOT NULL CHECK (json_valid(compiled)),
  digest TEXT NOT NULL,
  requested_by TEXT NOT NULL,
  requester_described_as TEXT NOT NULL,
  reason TEXT,
  created_at INTEGER NOT NULL,
  expires_at INTEGER NOT NULL,
  started_at INTEGER,
  ended_at INTEGER,
  explanation TEXT,
  resumes INTEGER NOT NULL,
  code_version TEXT NOT NULL,
  incident TEXT,
  abort_requested_by TEXT
) STRICT;
CREATE UNIQUE INDEX run_active ON run (cluster)
  WHERE state IN ('drafted','awaiting-approval','approved','running','paused');
CREATE INDEX run_by_cluster ON run (cluster, created_at, ordinal);
CREATE INDEX run_by_time ON run (created_at, ordinal);
CREATE INDEX run_pending ON run (expires_at) WHERE state = 'awaiting-approval';

CREATE TABLE step (
  run TEXT NOT NULL REFERENCES run (id),
  ordinal INTEGER NOT NULL,
  id TEXT NOT NULL,
  member TEXT NOT NULL,
  state TEXT NOT NULL CHECK (state IN ('pending','started','done','failed','unknown')),
  attempts INTEGER NOT NULL,
  started_at INTEGER,
  ended_at INTEGER,
  exit_code INTEGER,
  note TEXT,
  output TEXT,
  PRIMARY KEY (run, ordinal),
  UNIQUE (run, id, member)
) STRICT, WITHOUT ROWID;

CREATE TABLE approval (
  run TEXT NOT NULL REFERENCES run (id),
  ordinal INTEGER NOT NULL,
  by TEXT NOT NULL,
  described_as TEXT NOT NULL,
  at INTEGER NOT NULL,
  decision TEXT NOT NULL CHECK (decision IN ('approve','reject')),
  reason TEXT,
  PRIMARY KEY (run, ordinal),
  UNIQUE (run, by, decision)
) STRICT, WITHOUT ROWID;

CREATE TABLE action (
  token_hash TEXT PRIMARY KEY,
  kind TEXT NOT NULL CHECK (kind IN ('approve','reject','abort','resume-retry','resume-done')),
  run TEXT NOT NULL REFERENCES run (id),
  step TEXT,
  member TEXT,
  consumed_at INTEGER
) STRICT, WITHOUT ROWID;

CREATE TABLE timeline (
  sequence INTEGER PRIMARY KEY,
  happened_at INTEGER NOT NULL,
  recorded_at INTEGER NOT NULL,
  kind TEXT NOT NULL,
  cluster TEXT,
  run TEXT,
  incident TEXT,
  member TEXT,
  actor TEXT NOT NULL,
  text TEXT NOT NULL,
  evidence TEXT,
  previous_hash TEXT NOT NULL,
  hash TEXT NOT NULL
) STRICT;
CREATE INDEX timeline_by_run ON timeline (run, sequence) WHERE run IS NOT NULL;
CREATE TRIGGER timeline_no_update BEFORE UPDATE ON timeline BEGIN SELECT RAISE(ABORT, 'the timeline is append-only'); END;
CREATE TRIGGER timeline_no_delete BEFORE DELETE ON timeline BEGIN SELECT RAISE(ABORT, 'the timeline is append-only'); END;

CREATE TABLE card (
  ordinal INTEGER PRIMARY KEY,
  id TEXT NOT NULL UNIQUE,
  subject_run TEXT REFERENCES run (id),
  subject_sequence INTEGER REFERENCES timeline (sequence),
  platform TEXT NOT NULL,
  channel TEXT NOT NULL,
  user TEXT,
  thread TEXT,
  parent TEXT REFERENCES card (id) DEFERRABLE INITIALLY DEFERRED,
  external_id TEXT,
  revision INTEGER NOT NULL,
  delivered_revision INTEGER NOT NULL,
  attempts INTEGER NOT NULL,
  not_before INTEGER NOT NULL,
  gone_because TEXT,
  last_failure TEXT,
  CHECK ((subject_run IS NULL) <> (subject_sequence IS NULL))
) STRICT;
CREATE INDEX card_by_run ON card (subject_run) WHERE subject_run IS NOT NULL;
CREATE INDEX card_by_sequence ON card (subject_sequence) WHERE subject_sequence IS NOT NULL;
CREATE INDEX card_behind ON card (ordinal) WHERE delivered_revision < revision AND gone_because IS NULL;

CREATE TABLE delivery (id TEXT PRIMARY KEY, at INTEGER NOT NULL) STRICT, WITHOUT ROWID;
CREATE INDEX delivery_by_time ON delivery (at);

CREATE TABLE meta (key TEXT PRIMARY KEY, value TEXT NOT NULL) STRICT, WITHOUT ROWID;
`;

/**
 * Adds incidents, optional timeline columns, and incident cards. The `card` table is rebuilt because a CHECK constraint
 * cannot be altered.
 */
const VERSION_2 = `
CREATE TABLE incident (
  ordinal INTEGER PRIMARY KEY,
  id TEXT NOT NULL UNIQUE,
  cluster TEXT NOT NULL,
  title TEXT NOT NULL,
  severity TEXT NOT NULL CHECK (severity IN ('critical','major','minor')),
  state TEXT NOT NULL CHECK (state IN ('open','acknowledged','mitigated','resolved')),
  lead TEXT,
  origin TEXT NOT NULL CHECK (origin IN ('person','recover','watch')),
  platform TEXT NOT NULL,
  channel TEXT NOT NULL,
  thread TEXT,
  opened_at INTEGER NOT NULL,
  opened_by TEXT NOT NULL,
  acknowledged_at INTEGER,
  acknowledged_by TEXT,
  mitigated_at INTEGER,
  mitigated_by TEXT,
  resolved_at INTEGER,
  resolved_by TEXT,
  reopens INTEGER NOT NULL,
  summary TEXT
) STRICT;
CREATE UNIQUE INDEX incident_open ON incident (cluster) WHERE state <> 'resolved';
CREATE INDEX incident_by_cluster ON incident (cluster, opened_at, ordinal);
CREATE INDEX run_by_incident ON run (incident) WHERE incident IS NOT NULL;

ALTER TABLE timeline ADD COLUMN since INTEGER;
ALTER TABLE timeline ADD COLUMN corrects INTEGER;
ALTER TABLE timeline ADD COLUMN state TEXT;
ALTER TABLE timeline ADD COLUMN finding TEXT;
ALTER TABLE timeline ADD COLUMN members TEXT;
ALTER TABLE timeline ADD COLUMN author TEXT;
ALTER TABLE timeline ADD COLUMN link TEXT;
CREATE INDEX timeline_by_incident ON timeline (incident, sequence) WHERE incident IS NOT NULL;

CREATE TABLE card_2 (
  ordinal INTEGER PRIMARY KEY,
  id TEXT NOT NULL UNIQUE,
  subject_run TEXT REFERENCES run (id),
  subject_sequence INTEGER REFERENCES timeline (sequence),
  subject_incident TEXT REFERENCES incident (id),
  platform TEXT NOT NULL,
  channel TEXT NOT NULL,
  user TEXT,
  thread TEXT,
  parent TEXT REFERENCES card_2 (id) DEFERRABLE INITIALLY DEFERRED,
  external_id TEXT,
  revision INTEGER NOT NULL,
  delivered_revision INTEGER NOT NULL,
  attempts INTEGER NOT NULL,
  not_before INTEGER NOT NULL,
  gone_because TEXT,
  last_failure TEXT,
  CHECK ((subject_run IS NOT NULL) + (subject_sequence IS NOT NULL) + (subject_incident IS NOT NULL) = 1)
) STRICT;
INSERT INTO card_2 (ordinal, id, subject_run, subject_sequence, subject_incident, platform, channel, user, thread, parent,
    external_id, revision, delivered_revision, attempts, not_before, gone_because, last_failure)
  SELECT ordinal, id, subject_run, subject_sequence, NULL, platform, channel, user, thread, parent, external_id, revision,
    delivered_revision, attempts, not_before, gone_because, last_failure FROM card;
DROP TABLE card;
ALTER TABLE card_2 RENAME TO card;
CREATE INDEX card_by_run ON card (subject_run) WHERE subject_run IS NOT NULL;
CREATE INDEX card_by_sequence ON card (subject_sequence) WHERE subject_sequence IS NOT NULL;
CREATE INDEX card_by_incident ON card (subject_incident) WHERE subject_incident IS NOT NULL;
CREATE INDEX card_by_message ON card (external_id) WHERE external_id IS NOT NULL;
CREATE INDEX card_behind ON card (ordinal) WHERE delivered_revision < revision AND gone_because IS NULL;
`;

/**
 * Adds the timeline column `includes`. In an entry that opens an incident, it lists the earlier entries that led up to
 * the incident.
 */
const VERSION_3 = 'ALTER TABLE timeline ADD COLUMN includes TEXT;';

/**
 * Retries cards that earlier versions abandoned after temporary or fixable errors, such as a bot that was not yet
 * invited or one failed edit. Posted messages are updated. Unposted cards are posted if their run or incident is still
 * open. Deleted messages are not restored.
 */
const VERSION_4 = `
UPDATE card SET gone_because = NULL, attempts = 0, not_before = 0
WHERE gone_because IS NOT NULL AND delivered_revision < revision
  AND gone_because NOT LIKE 'The message was deleted%' AND gone_because <> 'nothing to say any more'
  AND (external_id IS NOT NULL
    OR subject_run IN (SELECT id FROM run WHERE state IN ('drafted','awaiting-approval','approved','running','paused'))
    OR subject_incident IN (SELECT id FROM incident WHERE state <> 'resolved')
    OR subject_sequence IN (SELECT sequence FROM timeline
      WHERE incident IN (SELECT id FROM incident WHERE state <> 'resolved')));
`;

/**
 * Adds the run state `accepted` and `step.taken_by`, the user who marked a step as done. The list of states is a column
 * CHECK constraint, and other tables reference `run`, so the column is recreated instead of the table.
 */
const VERSION_5 = `
DROP INDEX run_active;
DROP INDEX run_pending;
ALTER TABLE run RENAME COLUMN state TO state_4;
ALTER TABLE run ADD COLUMN state TEXT NOT NULL DEFAULT 'drafted' CHECK (state IN ('drafted','awaiting-approval','approved',
    'running','paused','succeeded','accepted','failed','rolled-back','aborted','rejected','expired','superseded','stale'));
UPDATE run SET state = state_4;
ALTER TABLE run DROP COLUMN state_4;
CREATE UNIQUE INDEX run_active ON run (cluster)
  WHERE state IN ('drafted','awaiting-approval','approved','running','paused');
CREATE INDEX run_pending ON run (expires_at) WHERE state = 'awaiting-approval';

ALTER TABLE step ADD COLUMN taken_by TEXT;
UPDATE step SET taken_by = substr(note, length('taken as done by ') + 1) WHERE state = 'done' AND note LIKE 'taken as done by %';
`;

/**
 * Adds the `says` columns: step results, run explanations and timeline payloads as JSON codes and values. Older rows
 * keep their text in the existing columns.
 */
const VERSION_6 = `
ALTER TABLE step ADD COLUMN says TEXT;
ALTER TABLE run ADD COLUMN says TEXT;
ALTER TABLE timeline ADD COLUMN says TEXT;
`;

/**
 * Allows timeline entries to be deleted once they are archived, and only then. The new indexes support the foreign key
 * checks for the deleted rows.
 */
const VERSION_7 = `
DROP TRIGGER timeline_no_delete;
CREATE TRIGGER timeline_no_delete BEFORE DELETE ON timeline
  WHEN OLD.sequence > COALESCE((SELECT json_extract(value, '$.sequence') FROM meta WHERE key = 'archived'), 0)
  BEGIN SELECT RAISE(ABORT, 'the timeline is append-only'); END;
CREATE INDEX card_by_parent ON card (parent) WHERE parent IS NOT NULL;
CREATE INDEX action_by_run ON action (run);
`;

/** Changes no table. It locks out Lockstep 0.1.1, which accepts format 7 but cannot read the runs of operations. */
const VERSION_8 = '';

/**
 * Lets a scheduled run, which is `approved`, wait beside another run. It also locks out Lockstep 0.3.0, which does not
 * know the findings and refusals that are stored now.
 */
const VERSION_9 = `
DROP INDEX run_active;
CREATE UNIQUE INDEX run_exclusive ON run (cluster) WHERE state IN ('drafted','awaiting-approval','running','paused');
CREATE INDEX run_active ON run (cluster) WHERE state IN ('drafted','awaiting-approval','approved','running','paused');
`;

/** Changes no table. It locks out Lockstep 0.4.0, which knows neither the record of problems nor its findings. */
const VERSION_10 = '';

/**
 * Marks a title that a user has set, and lets a scheduled run wait for its approval beside another run. It also locks
 * out Lockstep 0.5.0, which would not keep an incident's record current.
 */
const VERSION_11 = `
ALTER TABLE incident ADD COLUMN is_retitled INTEGER NOT NULL DEFAULT 0;
DROP INDEX run_exclusive;
CREATE UNIQUE INDEX run_exclusive ON run (cluster) WHERE state IN ('running','paused')
  OR (state IN ('drafted','awaiting-approval') AND json_extract(plan, '$.startsAt') IS NULL);
`;

/** Changes no table. It locks out Lockstep 0.6.0, which knows neither an upgrade's gates nor a reboot's new option. */
const VERSION_12 = '';

/** The incidents that are resolved already get no reminder of their report. */
const ADD_REPORTS = `
ALTER TABLE incident ADD COLUMN write_up TEXT;
INSERT INTO meta (key, value)
  SELECT 'report-reminders-after', resolved_at FROM incident WHERE state = 'resolved' AND resolved_at IS NOT NULL
  ORDER BY resolved_at DESC LIMIT 1;
`;

/**
 * A run's row has its plan before most other columns, so reading one of those means reading past the plan.
 * `run_by_cluster` and `run_by_state` have all that lists and counts need.
 */
const ADD_HISTORY_INDEXES = `
CREATE INDEX timeline_by_cluster ON timeline (cluster);
CREATE INDEX timeline_by_kind ON timeline (cluster, kind);
CREATE INDEX timeline_by_time ON timeline (happened_at);
CREATE INDEX timeline_referring ON timeline (sequence) WHERE corrects IS NOT NULL OR includes IS NOT NULL;
DROP INDEX run_by_cluster;
CREATE INDEX run_by_cluster ON run (cluster, created_at, ordinal, id, strategy, state, incident, expires_at, ended_at);
CREATE INDEX run_by_start ON run (cluster, started_at, ordinal);
CREATE INDEX run_by_state ON run (state, cluster, created_at, ordinal, strategy);
CREATE INDEX incident_by_state ON incident (state, cluster, opened_at, ordinal);
CREATE INDEX incident_by_end ON incident (cluster, resolved_at) WHERE resolved_at IS NOT NULL;
`;

/**
 * Adds the indexes for a long history and the text of reports, and converts what earlier releases have stored in other
 * forms. It also locks out Lockstep 0.7.0, which does not know the findings about an instance's disk, or why a reboot was
 * held back.
 */
function migrateToVersion13(database: Database): void {
  database.exec(ADD_HISTORY_INDEXES);
  database.exec(ADD_REPORTS);
  convertRunTexts(database);
  convertMutes(database);
  // A cluster's first record of problems is built from its converted notices.
  convertNotices(database);
  convertProblemRecords(database);
}

/** The messages of the notes that are corrected already are edited, so that they lose their text. */
const ADD_COPIES = `
ALTER TABLE card ADD COLUMN is_copy INTEGER NOT NULL DEFAULT 0;
UPDATE card SET revision = revision + 1
  WHERE external_id IS NOT NULL AND platform <> 'console' AND subject_sequence IN (SELECT corrects FROM timeline);
`;

/** It also locks out Lockstep 0.8.0, which knows neither the comparison of a host nor a failed update. */
function migrateToVersion14(database: Database): void {
  database.exec(ADD_COPIES);
  database.exec('ALTER TABLE incident ADD COLUMN earlier_severity TEXT');
  convertInstanceRecords(database);
}

export const MIGRATIONS: readonly (string | ((database: Database) => void))[] = [
  VERSION_1,
  VERSION_2,
  VERSION_3,
  VERSION_4,
  VERSION_5,
  VERSION_6,
  VERSION_7,
  VERSION_8,
  VERSION_9,
  VERSION_10,
  VERSION_11,
  VERSION_12,
  migrateToVersion13,
  migrateToVersion14,
];

/** The file's `application_id`, ASCII "LkSt". It prevents Lockstep from migrating another application's database. */
export const APPLICATION_ID = 0x4c6b5374;
