/**
 * Interprets mrkdwn as Slack does and detects signs of injection: mentions that the test did not allow, unknown
 * constructs and unescaped control characters. Source: docs.slack.dev/messaging/formatting-message-text (escaping of
 * `&`, `<` and `>`; `<@U…>`, `<#C…>`, `<!…>`, `<!date^…>` and links).
 */
const CONSTRUCT = /<([^<>]*)>/g;
const MENTION = /^(?:@|#|!(?!date\^))/;
const LINK = /^(?:https?:\/\/|mailto:|tel:)[^\s|]+(?:\|.*)?$/s;
const DATE = /^!date\^\d+\^[^|]+\|.+$/s;

export interface MrkdwnPolicy {
  /** Receives the complete construct, such as `<@U1>` or `<!channel>`. */
  allowsMention(construct: string): boolean;
  allowsLink(construct: string): boolean;
}

function findConstructProblem(whole: string, inner: string, policy: MrkdwnPolicy): string | undefined {
  if (MENTION.test(inner)) return policy.allowsMention(whole) ? undefined : `mention that no test allowed: ${whole}`;
  if (DATE.test(inner)) return undefined;
  if (LINK.test(inner)) return policy.allowsLink(whole) ? undefined : `link that no test allowed: ${whole}`;
  return `unknown construct: ${whole}`;
}

export function findMrkdwnProblems(text: string, policy: MrkdwnPolicy): readonly string[] {
  const problems: string[] = [];
  for (const match of text.matchAll(CONSTRUCT)) {
    const problem = findConstructProblem(match[0], match[1] ?? '', policy);
    if (problem !== undefined) problems.push(problem);
  }
  const rest = text.replace(CONSTRUCT, '');
  if (rest.includes('<')) problems.push('bare "<"');
  // A ">" at the start of a line is a block quote.
  if (/[^\n>]>/.test(rest)) problems.push('bare ">"');
  if (/&(?!amp;|lt;|gt;)/.test(rest)) problems.push('bare "&"');
  return problems;
}

/** Returns the text that a user sees, with entities and constructs resolved. Emphasis characters are left unchanged. */
export function readMrkdwn(text: string): string {
  return text
    .replace(CONSTRUCT, (_whole, inner: string) => {
      const label = inner.split('|')[1];
      return label ?? inner;
    })
    .replaceAll('&lt;', '<')
    .replaceAll('&gt;', '>')
    .replaceAll('&amp;', '&');
}
