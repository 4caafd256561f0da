/** The names of OpenSSH's tools, for tests that compare against them if they are installed. */
export const OPENSSH_TOOLS = { keygen: 'ssh-keygen', agent: 'ssh-agent', add: 'ssh-add' } as const;
