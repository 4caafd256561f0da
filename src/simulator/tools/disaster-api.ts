/** The part of the simulated API that removes a member or a raft node, and replaces the cluster certificate. */
import { hasKeys, parseJsonAs } from '../json.ts';
import { updateClusterCertificate } from '../model/certificates.ts';
import { removeMember, removeRaftNode } from '../model/membership.ts';
import { getGroup } from '../model/world.ts';
import { refuse, type ApiAnswer, type ApiCall } from './evacuation-api.ts';
import type { ToolContext } from './tool.ts';

const DONE: ApiAnswer = { kind: 'metadata', metadata: {} };

/** Returns null for a request that belongs to another part of the API. */
export function serveDisasterRecovery(context: ToolContext, { method, path, body }: ApiCall): ApiAnswer | null {
  const { world, member } = context;
  const url = new URL(path, 'http://lxd');
  const group = getGroup(world.state, member);
  const name = decodeURIComponent(url.pathname.split('/').at(-1) ?? '');
  if (method === 'PUT' && url.pathname === '/1.0/cluster/certificate') return putCertificate(context, body);
  if (method !== 'DELETE') return null;
  if (url.pathname.startsWith('/1.0/cluster/members/')) {
    if (url.searchParams.get('force') !== '1') return refuse(500, 'The simulator removes a member only by force');
    return removeMember(world, group, name) ? DONE : refuse(404, 'Cluster member not found');
  }
  if (!url.pathname.startsWith('/internal/cluster/raft-node/')) return null;
  if (group.leader !== member.name) return refuse(500, 'Failed to get current raft nodes: Not leader');
  return removeRaftNode(world, group, name) ? DONE : refuse(500, `No raft node with address "${name}"`);
}

function isCertificateRequest(value: unknown): value is Readonly<Record<string, unknown>> {
  return hasKeys(value, ['cluster_certificate', 'cluster_certificate_key']);
}

function putCertificate({ world, member }: ToolContext, body: string): ApiAnswer {
  const request = parseJsonAs(body, isCertificateRequest);
  if (request === null) return refuse(400, 'Certificate must be base64 encoded PEM certificate');
  const pair = { certificate: String(request['cluster_certificate']), key: String(request['cluster_certificate_key']) };
  const error = updateClusterCertificate(world, member, pair);
  return error === null ? DONE : refuse(500, error);
}
