/** Renders the clusters.yaml that connects Lockstep to a lab. */
import { DEFAULT_USER } from '../../../src/cli/member-setup/settings.ts';
import type { AccessMode } from '../../../src/domain/observation/cluster-config.ts';
import type { LabMember } from './machines.ts';
import type { MemberKind } from './shell.ts';

export interface LabAccess {
  readonly kind?: MemberKind;
  readonly members: readonly LabMember[];
  readonly key: string;
  readonly knownHosts: string;
}

export function renderClustersYaml(access: LabAccess, mode: AccessMode = 'shell'): string {
  const login = mode === 'shell' ? 'user: ops\n      sudo: true' : `user: ${DEFAULT_USER}\n      access: ${mode}`;
  const members = access.members.map(
    (member) => `      - {name: ${member.name}, host: ${member.host}, port: ${member.port}}`,
  );
  const isEmulated = access.kind === 'emulated' || access.kind === 'storage' || access.kind === 'grub';
  return `clusters:
  lab:
    description: real daemons on this machine
    members:
${members.join('\n')}
    ssh:
      ${login}
      key: ${JSON.stringify(access.key)}
      knownHosts: ${JSON.stringify(access.knownHosts)}
      timeout: ${isEmulated ? 60 : 10}s
    roles:
      viewers: ["*"]
      operators: [console:alice]
      approvers: [console:bob]
    approvals: {required: 1, allowRequester: false, expires: 15m, console: true, breakGlass: [console:carol]}
`;
}
