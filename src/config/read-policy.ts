/** Who may do what, and when: the sections `roles`, `approvals`, `changeWindow`, `watch`, with their defaults. */
import type { ApprovalPolicy, BackupPolicy, ChangeWindow, Roles, Weekday } from '../domain/facts/cluster.ts';
import { err, ok, type Result } from '../domain/base/result.ts';
import { checked, checkedList } from './checked.ts';
import type { Advice } from '../words/advice.ts';
import { CLUSTER_FAULTS } from '../words/configuration/clusters.ts';
import { VALUE_FAULTS } from '../words/configuration/values.ts';
import { parseBoundedDuration, parsePrincipal, parseTimeOfDay, parseTimeZone } from './values.ts';
import { report, warn, type Reading } from './yaml-document.ts';
import { type Field, readBoolean, readFields, readInteger } from './yaml-fields.ts';

const WEEKDAYS: readonly Weekday[] = ['mon', 'tue', 'wed', 'thu', 'fri', 'sat', 'sun'];
const READ_ONLY: Roles = { viewers: ['*'], operators: [], approvers: [] };

const DEFAULT_APPROVALS: ApprovalPolicy = {
  required: 1,
  allowRequester: false,
  expiresMs: 900_000,
  console: true,
  breakGlass: [],
};

const DEFAULT_BACKUPS: BackupPolicy = { keep: 5, olderThanMs: 30 * 86_400_000 };

const ROLES = {
  required: [],
  optional: Object.keys(READ_ONLY),
  filled: ['viewers'],
};
const APPROVALS = {
  required: [],
  optional: ['required', 'allowRequester', 'expires', 'console', 'breakGlass'],
  filled: ['required', 'console'],
};
const CHANGE_WINDOW = {
  required: ['from', 'to'],
  optional: ['days', 'timezone'],
  filled: ['days', 'timezone'],
};

/** Without roles everybody may look and nobody may change. A role that is left out names nobody, `viewers` everybody. */
export function readRoles(reading: Reading, field: Field | undefined): Roles {
  const fields = field === undefined ? null : readFields(reading, field, ROLES);
  if (fields === null) return READ_ONLY;
  for (const name of ['operators', 'approvers']) warnOfEverybody(reading, fields.get(name));
  return {
    viewers: fields.has('viewers') ? checkedList(reading, fields.get('viewers'), parsePrincipal) : READ_ONLY.viewers,
    operators: checkedList(reading, fields.get('operators'), parsePrincipal),
    approvers: checkedList(reading, fields.get('approvers'), parsePrincipal),
  };
}

function warnOfEverybody(reading: Reading, field: Field | undefined): void {
  if (field === undefined || !checkedList({ ...reading, problems: [] }, field, parsePrincipal).includes('*')) return;
  warn(reading, field.line, field.where, CLUSTER_FAULTS.everybody());
}

export function readApprovals(reading: Reading, field: Field | undefined, roles: Roles): ApprovalPolicy {
  const fields = field === undefined ? null : readFields(reading, field, APPROVALS);
  if (fields === null) return DEFAULT_APPROVALS;
  warnOfEverybody(reading, fields.get('breakGlass'));
  const flag = (name: 'allowRequester' | 'console'): boolean => {
    const value = fields.get(name);
    return value === undefined ? DEFAULT_APPROVALS[name] : (readBoolean(reading, value) ?? DEFAULT_APPROVALS[name]);
  };
  return {
    required: readRequired(reading, fields.get('required'), roles),
    allowRequester: flag('allowRequester'),
    expiresMs: checked(reading, fields.get('expires'), parseExpiry) ?? DEFAULT_APPROVALS.expiresMs,
    console: flag('console'),
    breakGlass: checkedList(reading, fields.get('breakGlass'), parsePrincipal),
  };
}

function parseExpiry(text: string): Result<number, Advice> {
  return parseBoundedDuration(text, { least: '1m', most: '7d' });
}

/** People who are named one by one can be counted; a group or a role can't. */
function readRequired(reading: Reading, field: Field | undefined, roles: Roles): number {
  const value = field === undefined ? null : readInteger(reading, field, { least: 1, most: 10 });
  if (field === undefined || value === null) return DEFAULT_APPROVALS.required;
  const people = new Set(roles.approvers);
  const countable = roles.approvers.every((name) => name !== '*' && !/^(?:slack:group|discord:role):/.test(name));
  if (countable && people.size > 0 && people.size < value) {
    report(reading, field.line, field.where, CLUSTER_FAULTS.tooFewApprovers(value, people.size));
  }
  return value;
}

export function readChangeWindow(reading: Reading, field: Field | undefined): ChangeWindow | null {
  const fields = field === undefined ? null : readFields(reading, field, CHANGE_WINDOW);
  if (field === undefined || fields === null) return null;
  const days = fields.has('days') ? checkedList(reading, fields.get('days'), parseWeekday) : WEEKDAYS;
  const from = checked(reading, fields.get('from'), parseTimeOfDay);
  const to = checked(reading, fields.get('to'), parseTimeOfDay);
  const timezone = fields.has('timezone') ? checked(reading, fields.get('timezone'), parseTimeZone) : 'UTC';
  if (days.length === 0) report(reading, field.line, field.where, CLUSTER_FAULTS.noDay());
  return from === null || to === null || timezone === null ? null : { days, from, to, timezone };
}

function parseWeekday(text: string): Result<Weekday, Advice> {
  const [, begun] = /^(mon|tue|wed|thu|fri|sat|sun)(?:(?:s|nes|rs|ur)?days?)?$/i.exec(text) ?? [];
  const day = WEEKDAYS.find((name) => name === begun?.toLowerCase());
  if (day !== undefined) return ok(day);
  return err(VALUE_FAULTS.day(text, WEEKDAYS));
}

/** How long backups stay on the members. What is left out has its default. */
export function readBackups(reading: Reading, field: Field | undefined): BackupPolicy {
  const fields =
    field === undefined ? null : readFields(reading, field, { required: [], optional: ['keep', 'olderThan'] });
  if (fields === null) return DEFAULT_BACKUPS;
  const keep = fields.get('keep');
  const olderThan = checked(reading, fields.get('olderThan'), (text) =>
    parseBoundedDuration(text, { least: '1d', most: '3650d' }),
  );
  return {
    keep: (keep === undefined ? null : readInteger(reading, keep, { least: 1, most: 1000 })) ?? DEFAULT_BACKUPS.keep,
    olderThanMs: olderThan ?? DEFAULT_BACKUPS.olderThanMs,
  };
}

/** Period of the background watch in ms, or null. */
export function readWatch(reading: Reading, field: Field | undefined): number | null {
  const fields = field === undefined ? null : readFields(reading, field, { required: ['every'], optional: [] });
  if (fields === null) return null;
  return checked(reading, fields.get('every'), (text) => parseBoundedDuration(text, { least: '10s', most: '1d' }));
}
