/**
 * The authorization matrix: the expected outcome of every command and button, for every kind of user, under every
 * policy. Each outcome string has one letter per user, in the order of `PEOPLE`:
 *
 * - y: allowed
 * - p: approval recorded, another approval is required
 * - h: hidden, the cluster, run or button does not exist for this user
 * - n: refused, the user lacks the role
 * - o: refused, the user requested the run
 * - c: refused, approvals from the console are disabled
 * - w: refused, outside the maintenance window
 * - g: refused, a break-glass reason is required
 * - e: refused, the run has expired
 */
import type { ClusterOptions } from '../support/observation/cluster.ts';
import { aPerson } from '../support/observation/cluster.ts';
import type { IncidentButton } from '../../src/app/incident/incident-actions.ts';
import type { ActionRecord } from '../../src/ports/store.ts';
import type { ApprovalPolicy, ClusterConfig, Roles } from '../../src/domain/observation/cluster-config.ts';
import type { PolicyAction } from '../../src/domain/policy/policy.ts';

export const PEOPLE = {
  viewer: aPerson('slack:UVIEW'),
  operator: aPerson('slack:UOPER'),
  approver: aPerson('slack:UAPPR'),
  both: aPerson('slack:UBOTH'),
  /** The user who requested the run. Has both the operator and the approver role. */
  requester: aPerson('slack:UREQ'),
  breakGlass: aPerson('slack:UGLASS'),
  outsider: aPerson('slack:UOUT'),
  /** A login with the operator and approver roles. */
  console: aPerson('console:carl'),
  /** Has the approver role through a Slack user group. */
  slackGroup: aPerson('slack:UGROUP', ['slack:group:S1']),
  /** Has the operator role through a Discord role. */
  discordRole: aPerson('discord:77', ['discord:role:42']),
} as const;

const ROLES: Roles = {
  viewers: ['slack:UVIEW'],
  operators: ['slack:UOPER', 'slack:UBOTH', 'slack:UREQ', 'console:carl', 'discord:role:42'],
  approvers: ['slack:UAPPR', 'slack:UBOTH', 'slack:UREQ', 'console:carl', 'slack:group:S1'],
};

/** A maintenance window that is closed during the tests, whose clock is set to a Monday. */
const CLOSED_WINDOW: ClusterConfig['changeWindow'] = { days: ['sun'], from: '01:00', to: '02:00', timezone: 'UTC' };

/** The requester's other accounts are known, so that approvals count on every platform. */
const LINKED = { roles: ROLES, people: [['slack:UREQ', 'console:req', 'discord:1']] };

export const POLICIES = {
  defaults: { ...LINKED },
  required: { ...LINKED, approvals: { required: 2 } },
  allowRequester: { ...LINKED, approvals: { allowRequester: true } },
  noConsole: { ...LINKED, approvals: { console: false, breakGlass: ['console:carl'] } },
  /** The default roles that apply when the configuration omits `roles`, for people in the cluster's channel. */
  rolesOmitted: { roles: { viewers: ['*'], operators: [], approvers: [] }, channels: { slack: 'C1', discord: 'C1' } },
  windowClosed: { ...LINKED, changeWindow: CLOSED_WINDOW },
  breakGlass: { ...LINKED, approvals: { breakGlass: ['slack:UGLASS', 'slack:UREQ'] } },
  breakGlassAtNight: { ...LINKED, changeWindow: CLOSED_WINDOW, approvals: { breakGlass: ['slack:UGLASS'] } },
  /** The pending run expires before the user acts on it. */
  expired: { ...LINKED, approvals: { expiresMs: 1 } },
} as const satisfies Readonly<Record<string, ClusterOptions>>;

/** Maps each authorization setting to the test policies that vary it. Every new setting must be added here. */
export const POLICIES_BY_SETTING: Readonly<
  Record<keyof ApprovalPolicy | keyof Roles | 'changeWindow', readonly PolicyName[]>
> = {
  required: ['required'],
  allowRequester: ['allowRequester'],
  expiresMs: ['expired'],
  console: ['noConsole'],
  breakGlass: ['noConsole', 'breakGlass', 'breakGlassAtNight'],
  viewers: ['rolesOmitted'],
  operators: ['rolesOmitted'],
  approvers: ['rolesOmitted'],
  changeWindow: ['windowClosed', 'breakGlassAtNight'],
};

export type PersonName = keyof typeof PEOPLE;
export type PolicyName = keyof typeof POLICIES;

/**
 * The state that exists when the user makes the attempt. `none` means that there is no run. `pending-break-glass` and
 * `pending-take-over` are pending runs that accept only a break-glass approval.
 */
export type InitialState =
  | 'none'
  | 'pending'
  | 'pending-break-glass'
  | 'pending-take-over'
  | 'running'
  | 'paused'
  | 'incident';

interface Row {
  readonly stage: InitialState;
  /** The permission that the command requires, or null if everyone may use it. */
  readonly asks: PolicyAction | null;
  /** The expected effect if the attempt is allowed. */
  readonly effect:
    | 'answer'
    | 'draft'
    | 'approved'
    | 'rejected'
    | 'aborted'
    | 'abort-asked'
    | 'resumed'
    | 'incident'
    | 'watch';
  readonly defaults: string;
  readonly policies?: Readonly<Partial<Record<PolicyName, string>>>;
}

const ALL_ALLOWED = 'yyyyyyyyyy';
const VIEW = { defaults: 'yyyyyhhyyy', rolesOmitted: ALL_ALLOWED, glass: 'yyyyyyhyyy' };
/**
 * Outcomes for read commands that name no cluster. There is no cluster to hide, so a user without view access is
 * refused.
 */
const VIEW_UNNAMED = { defaults: 'yyyyynnyyy', rolesOmitted: ALL_ALLOWED, glass: 'yyyyyynyyy' };
const viewOutcomes = (from: typeof VIEW): Pick<Row, 'asks' | 'defaults' | 'policies'> => ({
  asks: 'view',
  defaults: from.defaults,
  policies: { rolesOmitted: from.rolesOmitted, breakGlass: from.glass, breakGlassAtNight: from.glass },
});

const ALL_REFUSED = 'nnnnnnnnnn';
const OPERATE: Pick<Row, 'asks' | 'defaults' | 'policies'> = {
  asks: 'operate',
  defaults: 'nynyynnyny',
  policies: { rolesOmitted: ALL_REFUSED },
};
const OPERATE_HIDDEN: Pick<Row, 'asks' | 'defaults' | 'policies'> = {
  asks: 'operate',
  defaults: 'nynyyhhyny',
  policies: { rolesOmitted: ALL_REFUSED, breakGlass: 'nynyynhyny', breakGlassAtNight: 'nynyynhyny' },
};
const INTERVENE: Pick<Row, 'asks' | 'defaults' | 'policies'> = {
  asks: 'intervene',
  defaults: 'nyyyynnyyy',
  policies: { rolesOmitted: ALL_REFUSED },
};
const INTERVENE_HIDDEN: Pick<Row, 'asks' | 'defaults' | 'policies'> = {
  asks: 'intervene',
  defaults: 'nyyyyhhyyy',
  policies: { rolesOmitted: ALL_REFUSED, breakGlass: 'nyyyynhyyy', breakGlassAtNight: 'nyyyynhyyy' },
};
const APPROVE: Omit<Row, 'effect'> = {
  stage: 'pending',
  asks: 'approve',
  defaults: 'nnyyohhyyn',
  policies: {
    required: 'nnppohhppn',
    allowRequester: 'nnyyyhhyyn',
    noConsole: 'nnyyohhcyn',
    rolesOmitted: 'nnnnonnnnn',
    windowClosed: 'nnwwohhwwn',
    breakGlass: 'nnyyonhyyn',
    breakGlassAtNight: 'nnwwonhwwn',
    expired: 'hhhhhhhhhh',
  },
};
/** If the command names an expired run, the reply says that the run has expired. */
const EXPIRED = 'eeeeehheee';
const BREAK_GLASS: Omit<Row, 'effect'> = {
  stage: 'pending',
  asks: 'break-glass',
  defaults: 'nnnnnhhnnn',
  policies: {
    noConsole: 'nnnnnhhcnn',
    rolesOmitted: ALL_REFUSED,
    breakGlass: 'nnnnyyhnnn',
    breakGlassAtNight: 'nnnnnyhnnn',
    expired: 'hhhhhhhhhh',
  },
};
/**
 * Approving a plan that requires break-glass. Only users listed in `breakGlass` may approve it; the approver role is
 * not enough.
 */
const BREAK_GLASS_ONLY: Row = {
  ...BREAK_GLASS,
  stage: 'pending-break-glass',
  effect: 'approved',
  policies: { ...BREAK_GLASS.policies, expired: EXPIRED },
};
const BREAK_GLASS_ONLY_WITHOUT_REASON: Row = {
  ...BREAK_GLASS_ONLY,
  policies: { ...BREAK_GLASS_ONLY.policies, breakGlass: 'nnnngghnnn', breakGlassAtNight: 'nnnnnghnnn' },
};
const REJECT: Omit<Row, 'effect'> = {
  stage: 'pending',
  asks: 'approve',
  defaults: 'nnyyyhhyyn',
  policies: {
    noConsole: 'nnyyyhhcyn',
    rolesOmitted: 'nnnnynnnnn',
    breakGlass: 'nnyyynhyyn',
    breakGlassAtNight: 'nnyyynhyyn',
    expired: 'hhhhhhhhhh',
  },
};

/** A user who may approve a break-glass plan may also reject it. */
const BREAK_GLASS_ONLY_REJECTED: Row = {
  ...REJECT,
  stage: 'pending-break-glass',
  effect: 'rejected',
  policies: { ...REJECT.policies, breakGlass: 'nnyyyyhyyn', breakGlassAtNight: 'nnyyyyhyyn', expired: EXPIRED },
};

/**
 * Marking a step that changes or protects something as done. This requires an approver other than the requester,
 * regardless of `allowRequester`.
 */
const MARK_DONE: Row = {
  stage: 'paused',
  asks: 'approve',
  effect: 'resumed',
  defaults: 'nnyyohhyyn',
  policies: {
    noConsole: 'nnyyohhcyn',
    rolesOmitted: ALL_REFUSED,
    breakGlass: 'nnyyonhyyn',
    breakGlassAtNight: 'nnyyonhyyn',
  },
};
/**
 * The same override as a typed command: a user who may view no cluster gets a refusal instead of a "not found" reply.
 */
const MARK_DONE_TYPED: Row = {
  ...MARK_DONE,
  defaults: 'nnyyonnyyn',
  policies: {
    rolesOmitted: ALL_REFUSED,
    noConsole: 'nnyyonncyn',
    breakGlass: 'nnyyonnyyn',
    breakGlassAtNight: 'nnyyonnyyn',
  },
};

/** Expected outcomes by command line. The first word of each key is the command name. */
export const LINES: Readonly<Record<string, Row>> = {
  help: { stage: 'none', asks: null, effect: 'answer', defaults: ALL_ALLOWED },
  whoami: { stage: 'none', asks: null, effect: 'answer', defaults: ALL_ALLOWED },
  version: { stage: 'none', asks: null, effect: 'answer', defaults: ALL_ALLOWED },
  status: { stage: 'none', effect: 'answer', ...viewOutcomes(VIEW_UNNAMED) },
  'status prod': { stage: 'none', effect: 'answer', ...viewOutcomes(VIEW) },
  explain: { stage: 'none', effect: 'answer', ...viewOutcomes(VIEW_UNNAMED) },
  'explain prod': { stage: 'none', effect: 'answer', ...viewOutcomes(VIEW) },
  members: { stage: 'none', effect: 'answer', ...viewOutcomes(VIEW_UNNAMED) },
  'instances prod': { stage: 'none', effect: 'answer', ...viewOutcomes(VIEW) },
  'warnings prod m2': { stage: 'none', effect: 'answer', ...viewOutcomes(VIEW) },
  'operations prod': { stage: 'none', effect: 'answer', ...viewOutcomes(VIEW) },
  'logs prod m2': { stage: 'none', effect: 'answer', ...OPERATE_HIDDEN },
  'logs m2': { stage: 'none', effect: 'answer', ...OPERATE_HIDDEN },
  'ok-to-stop prod m2': { stage: 'none', effect: 'answer', ...viewOutcomes(VIEW) },
  'check prod --to 5.21.2': { stage: 'none', effect: 'answer', ...viewOutcomes(VIEW) },
  doctor: { stage: 'none', effect: 'answer', ...viewOutcomes(VIEW_UNNAMED) },
  runs: { stage: 'pending', effect: 'answer', ...viewOutcomes(VIEW_UNNAMED) },
  'runs RUN': { stage: 'running', effect: 'answer', ...viewOutcomes(VIEW_UNNAMED) },
  'runs RUN --text': { stage: 'paused', effect: 'answer', ...viewOutcomes(VIEW_UNNAMED) },
  'incident list': { stage: 'incident', effect: 'answer', ...viewOutcomes(VIEW_UNNAMED) },
  'incident list prod': { stage: 'incident', effect: 'answer', ...viewOutcomes(VIEW_UNNAMED) },
  'incident open prod "no answer"': { stage: 'none', effect: 'incident', ...OPERATE },
  'incident ack': { stage: 'incident', effect: 'incident', ...INTERVENE },
  'incident ack --severity minor': { stage: 'incident', effect: 'incident', ...OPERATE },
  'incident mitigate': { stage: 'incident', effect: 'incident', ...OPERATE },
  'incident resolve INCIDENT': { stage: 'incident', effect: 'incident', ...OPERATE },
  'incident severity minor': { stage: 'incident', effect: 'incident', ...OPERATE },
  'incident show': { stage: 'incident', effect: 'answer', ...viewOutcomes(VIEW_UNNAMED) },
  'incident lead carl': { stage: 'incident', effect: 'incident', ...OPERATE },
  'incident note INCIDENT "the rack was moved"': { stage: 'incident', effect: 'incident', ...INTERVENE },
  'watch list': { stage: 'none', effect: 'answer', ...viewOutcomes(VIEW_UNNAMED) },
  'watch on': { stage: 'none', effect: 'watch', ...OPERATE },
  'watch on prod': { stage: 'none', effect: 'watch', ...OPERATE_HIDDEN },
  'watch unmute prod': { stage: 'none', effect: 'answer', ...OPERATE_HIDDEN },
  'watch off prod': { stage: 'none', effect: 'watch', ...OPERATE_HIDDEN },
  'watch mute prod 2h': { stage: 'none', effect: 'watch', ...OPERATE },
  timeline: { stage: 'running', effect: 'answer', ...viewOutcomes(VIEW_UNNAMED) },
  'timeline RUN': { stage: 'running', effect: 'answer', ...viewOutcomes(VIEW_UNNAMED) },
  'timeline INCIDENT --format html': { stage: 'incident', effect: 'answer', ...viewOutcomes(VIEW_UNNAMED) },
  'timeline prod --format csv': { stage: 'running', effect: 'answer', ...viewOutcomes(VIEW_UNNAMED) },
  'wait RUN': { stage: 'running', effect: 'answer', ...viewOutcomes(VIEW_UNNAMED) },
  'recover prod': { stage: 'none', effect: 'draft', ...OPERATE_HIDDEN },
  'recover prod --take-over': { stage: 'none', effect: 'draft', ...OPERATE_HIDDEN },
  'recover prod --dry-run': { stage: 'none', effect: 'answer', ...OPERATE_HIDDEN },
  'restart prod': { stage: 'none', effect: 'nothing', ...OPERATE_HIDDEN },
  'resync prod m2': { stage: 'none', effect: 'nothing', ...OPERATE_HIDDEN },
  'recover-quorum prod m2 m3': { stage: 'none', effect: 'nothing', ...OPERATE_HIDDEN },
  'hold prod': { stage: 'none', effect: 'nothing', ...OPERATE_HIDDEN },
  'unhold prod': { stage: 'none', effect: 'draft', ...OPERATE_HIDDEN },
  'evacuate prod m2': { stage: 'none', effect: 'nothing', ...OPERATE_HIDDEN },
  'restore prod m2': { stage: 'none', effect: 'nothing', ...OPERATE_HIDDEN },
  'reboot prod': { stage: 'none', effect: 'nothing', ...OPERATE_HIDDEN },
  'update-hosts prod': { stage: 'none', effect: 'nothing', ...OPERATE_HIDDEN },
  'renew-certificate prod': { stage: 'none', effect: 'nothing', ...OPERATE_HIDDEN },
  'remove prod m3': { stage: 'none', effect: 'nothing', ...OPERATE_HIDDEN },
  'upgrade prod': { stage: 'none', effect: 'nothing', ...OPERATE_HIDDEN },
  approve: { effect: 'approved', ...APPROVE },
  'approve RUN': { effect: 'approved', ...APPROVE, policies: { ...APPROVE.policies, expired: EXPIRED } },
  'approve --break-glass "it burns"': { effect: 'approved', ...BREAK_GLASS },
  'approve r0': BREAK_GLASS_ONLY_WITHOUT_REASON,
  'approve r0 --break-glass "it burns"': BREAK_GLASS_ONLY,
  'approve r00': { ...BREAK_GLASS_ONLY_WITHOUT_REASON, stage: 'pending-take-over' },
  'approve r00 --break-glass "its host is gone"': { ...BREAK_GLASS_ONLY, stage: 'pending-take-over' },
  reject: { effect: 'rejected', ...REJECT },
  'reject r0': BREAK_GLASS_ONLY_REJECTED,
  'reject r00': { ...BREAK_GLASS_ONLY_REJECTED, stage: 'pending-take-over' },
  abort: {
    stage: 'pending',
    effect: 'aborted',
    ...INTERVENE,
    policies: { ...INTERVENE.policies, expired: 'hhhhhnnhhh' },
  },
  'abort RUN': { stage: 'running', effect: 'abort-asked', ...INTERVENE },
  'abort r0': { stage: 'paused', effect: 'aborted', ...INTERVENE },
  'resume retry': { stage: 'paused', effect: 'resumed', ...OPERATE },
  'resume done': MARK_DONE_TYPED,
};

/** Expected outcomes by the action of a run button. */
export const BUTTONS: Readonly<Record<ActionRecord['kind'], Row>> = {
  approve: { effect: 'approved', ...APPROVE, policies: { ...APPROVE.policies, expired: EXPIRED } },
  reject: { effect: 'rejected', ...REJECT, policies: { ...REJECT.policies, expired: EXPIRED } },
  abort: { stage: 'running', effect: 'abort-asked', ...INTERVENE_HIDDEN },
  'resume-retry': { stage: 'paused', effect: 'resumed', ...OPERATE_HIDDEN },
  'resume-done': MARK_DONE,
};

/**
 * Expected outcomes for the buttons of a plan that requires break-glass, by the reason entered at the button's prompt.
 */
export const BREAK_GLASS_BUTTONS: readonly (readonly [
  button: ActionRecord['kind'],
  reason: string | null,
  row: Row,
])[] = [
  ['approve', 'it burns', BREAK_GLASS_ONLY],
  ['approve', null, BREAK_GLASS_ONLY_WITHOUT_REASON],
  ['reject', null, BREAK_GLASS_ONLY_REJECTED],
];

/** Expected outcomes by the action of a button on an incident card. */
export const INCIDENT_ROWS: Readonly<Record<IncidentButton, Row>> = {
  acknowledge: { stage: 'incident', effect: 'incident', ...INTERVENE_HIDDEN },
  mitigate: { stage: 'incident', effect: 'incident', ...OPERATE_HIDDEN },
  resolve: { stage: 'incident', effect: 'incident', ...OPERATE_HIDDEN },
};

export function expectedOutcomes(row: Row, policy: PolicyName): string {
  return row.policies?.[policy] ?? row.defaults;
}

export type { Row };
