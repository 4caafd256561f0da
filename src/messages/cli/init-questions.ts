/** The questions of `lockstep init`, and the errors for answers that it cannot use. */
import { quoteForError } from '../../domain/common/quoting.ts';
import { listAll } from '../../text/grammar.ts';
import type { Hint } from '../../text/hint.ts';

const PERSON_EXAMPLE = 'ada U01ADA console:ada';

export const QUESTIONS = {
  login: (cluster: string, user: string) => `Your SSH login on the members of ${cluster} (Enter for ${user}):`,
  channel: {
    intro: [
      'Which channel should get the alerts? Enter its ID, or paste its link.',
      "  Slack shows the ID at the bottom of the channel's About tab. In Discord, right-click the channel.",
    ],
    prompt: 'Channel (Enter to skip):',
  },
  people: {
    intro: (knownNames: readonly string[]): readonly string[] => [
      'Who looks after this cluster? Alerts mention these people, and each can request changes and approve those of the others.',
      `  Enter a name and the Slack or Discord user ID. Add console:LOGIN for a login on this host, as in: ${PERSON_EXAMPLE}`,
      '  In Slack, choose "Copy member ID" in the profile. In Discord, right-click the user.',
      ...(knownNames.length === 0 ? [] : [`  For ${listAll(knownNames)}, the name is enough.`]),
    ],
    prompt: (number: number) => `Person ${number} (Enter to ${number === 1 ? 'skip' : 'finish'}):`,
    alone:
      '  A change needs the approval of a second person. Add one later with --person, or set approvals.allowRequester.',
  },
  access: {
    intro: [
      'What may Lockstep do on the members? They enforce this, also against anyone who steals its key.',
      '  watch     Diagnose and alert. It can change nothing.',
      "  repair    Also restart LXD and repair a downgrade. The key can take the cluster's API down.",
      '  maintain  Also install updates, upgrade, evacuate and reboot. THIS EQUALS ROOT ACCESS on the members.',
    ],
    prompt: (access: string) => `Access (Enter ${access === 'read-only' ? 'for watch' : 'to keep the current one'}):`,
    invalid: (typed: string): Hint => ({
      text: `${quoteForError(typed)} is not one of the choices.`,
      next: 'Enter watch, repair or maintain.',
    }),
  },
  schedule: {
    intro: [
      "When should the hosts get their security updates? Lockstep asks for each round's approval some days ahead.",
      '  Enter a day and a time, such as "every Tuesday 02:00" or "second Tuesday 02:00".',
    ],
    prompt: 'Update schedule (Enter for none):',
    timezone: (usual: string) => `Time zone (Enter for ${usual}):`,
  },
} as const;

export const TEAM_ERRORS = {
  channel: (typed: string): Hint => ({
    text: `${quoteForError(typed)} is not the ID of a Slack or Discord channel.`,
    next: 'Use an ID such as C0123456789 or 112233445566778899, not the name of the channel.',
  }),
  noAccount: (name: string): Hint => ({
    text: `${quoteForError(name)} has no user ID or login.`,
    next: `Put the ID after the name, as in "${PERSON_EXAMPLE}".`,
  }),
  account: (typed: string): Hint => ({
    text: `${quoteForError(typed)} is not a user ID or a login.`,
    next: 'Use a Slack member ID (U…), a Discord user ID or console:LOGIN.',
  }),
  group: (group: string): Hint => ({
    text: `${group} stands for several people, so it cannot be the account of one.`,
    next: 'Leave it out, or give it on its own, without a name.',
  }),
  name: (typed: string): Hint => ({
    text: `${quoteForError(typed)} does not start with a name of up to 64 letters and digits.`,
    next: `Put the name first, as in "${PERSON_EXAMPLE}".`,
  }),
} as const;
