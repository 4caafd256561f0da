/** Text of `lockstep rehearsal`. */

/** Follows the line that says that the simulator is running. `command` starts the bot with `config`. */
export function formatChatTrialHint(config: string, command: string): string {
  return [
    `To try it in Slack or Discord instead, set your channel's ID in ${config}, and run in another terminal:`,
    `  ${command}`,
    'Leave this command running. Ctrl-C stops the simulated cluster.',
  ].join('\n');
}

/** `channels` is empty on purpose: Lockstep refuses to start with it, instead of opening an incident that no one sees. */
export function formatChatConfig(cluster: string): string {
  return `# Connects a chat bot to the simulated cluster. See docs/setup.md.
clusters:
  ${cluster}:
    # Add the ID of your channel below, as {slack: C0123456789} or {discord: "112233445566778899"}.
    channels:
    watch: {every: 10s}
    # Everyone may request a repair and approve their own, so that you can try it alone.
    # Do not copy these two keys to a real cluster.
    roles: {operators: ["*"], approvers: ["*"]}
    approvals: {allowRequester: true, console: false}
    # "lockstep rehearsal" rewrites description, members and ssh at every start, and keeps the other keys.
    description: ""
`;
}
