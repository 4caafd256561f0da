import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

export interface ChatCertificate {
  /** The certificate's file, for `NODE_EXTRA_CA_CERTS`. */
  readonly path: string;
  readonly tls: { readonly key: string; readonly cert: string };
}

/** Writes a self-signed certificate with which the test servers can answer for slack.com and discord.com. */
export function createChatCertificate(directory: string): ChatCertificate {
  const request = 'req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=test -keyout key -out cert';
  const names = 'subjectAltName=DNS:slack.com,DNS:discord.com,IP:127.0.0.1';
  execFileSync('openssl', [...request.split(' '), '-addext', names], { cwd: directory, stdio: 'ignore' });
  const path = join(directory, 'cert');
  return { path, tls: { key: readFileSync(join(directory, 'key'), 'utf8'), cert: readFileSync(path, 'utf8') } };
}
