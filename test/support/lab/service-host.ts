/**
 * A host for Lockstep on a lab's bridge: a copy of this machine with the real systemd, and Slack's test server behind a proxy.
 * It has the systemd drop-in of a system container.
 * Its login `ada` has sudo, and has her key for the members only in an SSH agent.
 */
import { copyFileSync, readFileSync, writeFileSync } from 'node:fs';
import { quoteForShell } from '../../../src/cli/shared/shell-hints.ts';
import type { Lab } from '../../tools/lab/lab.ts';
import { createChatCertificate } from '../chat/certificate.ts';
import { type Cleanup, SLACK } from '../e2e/chat-world.ts';
import { ADD_CONTAINER_DROP_IN, type IsolatedSystem, startIsolatedSystem } from '../installation/own-system.ts';
import { type SlackServer, startSlackServer } from '../slack/server.ts';
import { startProxy } from '../system/http-proxy.ts';
import type { Answer, CommandResult } from '../system/run-command.ts';
import { makeTemporaryDirectory } from '../system/temporary-directory.ts';
import { addAdmin } from './workstation.ts';

export interface ServiceHost {
  readonly system: IsolatedSystem;
  readonly slack: SlackServer;
  /** Runs commands in a terminal of ada's, and stops at the first that fails. */
  runAsAda(commands: string, answers?: readonly Answer[]): Promise<CommandResult>;
}

const CERTIFICATE = '/usr/local/share/chat.pem';

export async function startServiceHost(lab: Lab, cleanup: Cleanup): Promise<ServiceHost> {
  const folder = makeTemporaryDirectory();
  cleanup.push(async () => folder.remove());
  const certificate = createChatCertificate(folder.path);
  const slack = await startSlackServer({ tls: certificate.tls });
  cleanup.push(() => slack.close());
  slack.addUser(SLACK.ada, 'ada');
  slack.addUser(SLACK.ben, 'ben');
  slack.addChannel(SLACK.channel, 'ops', [SLACK.ada, SLACK.ben]);
  slack.allowMentions(`<@${SLACK.ada}>`, `<@${SLACK.ben}>`);
  const ports = { 'slack.com': Number(new URL(slack.apiUrl).port) };
  const proxy = await startProxy(cleanup, { ports, address: `${lab.place.net}.254` });

  const system = await startIsolatedSystem();
  cleanup.push(() => system.close());
  system.plugIn(`lk-${lab.place.tag}`, `${lab.place.net}.250/24`);
  await addAdmin(lab);
  copyFileSync(certificate.path, system.hostPath(CERTIFICATE));
  const variables = { SSH_AUTH_SOCK: '/home/ada/agent', HTTPS_PROXY: proxy.url, NODE_EXTRA_CA_CERTS: CERTIFICATE };
  const profile = Object.entries(variables).map(([name, value]) => `export ${name}=${value}\n`);
  writeFileSync(system.hostPath('/etc/profile.d/lab.sh'), profile.join(''));
  const hosts = lab.members.map(({ name, host }) => `${host} ${name}\n`).join('');
  const { code, said } = system.exec(
    `printf '127.0.0.1 localhost %s\\n${hosts}' "$(hostname)" > /etc/hosts
    ${ADD_CONTAINER_DROP_IN}
    useradd --create-home --shell /bin/bash ada
    echo 'ada ALL=(ALL) NOPASSWD: ALL' > /etc/sudoers.d/ada
    runuser -u ada -- ssh-agent -a ${variables.SSH_AUTH_SOCK} >/dev/null 2>&1 </dev/null
    SSH_AUTH_SOCK=${variables.SSH_AUTH_SOCK} runuser -u ada -- ssh-add -q -`,
    readFileSync(lab.key, 'utf8'),
  );
  if (code !== 0) throw new Error(said);

  function runAsAda(commands: string, answers: readonly Answer[] = []): Promise<CommandResult> {
    const shell = `bash -o pipefail -ec ${quoteForShell(commands)}`;
    const terminal = `NO_COLOR=1 TERM=dumb script --quiet --return --command ${quoteForShell(shell)} /dev/null`;
    return system.run(`runuser --login ada --command ${quoteForShell(terminal)}`, answers);
  }
  return { system, slack, runAsAda };
}
