/**
 * The HTTP proxy of a host without direct internet, by the names that curl and others read: `https_proxy`, `HTTPS_PROXY`, `no_proxy`,
 * `NO_PROXY`. Another form than theirs is a warning and not an error, since the variable may be meant for somebody else.
 */
import { plainText } from '../domain/common/text-file.ts';
import type { ConfigProblem } from './problem.ts';
import { unquoted } from '../domain/common/shown.ts';
import { ENVIRONMENT_FAULTS } from '../messages/configuration/environment.ts';
import type { Environment, EnvSource } from './variables.ts';

export interface Proxy {
  /** `http://` or `https://`, host and port. */
  readonly url: string;
  /** `name:password`, or null. */
  readonly login: string | null;
  /** Hosts that are reached directly. */
  readonly except: readonly string[];
}

export function readProxy(environment: Environment, source: EnvSource, problems: ConfigProblem[]): Proxy | null {
  const valueOf = (name: string): string => {
    const names = [name.toLowerCase(), name];
    const all = [...names.map((each) => environment[each]), ...names.map((each) => source.parsed?.values.get(each))];
    return all.map((text) => unquoted(plainText(text ?? '').trim())).find((text) => text !== '') ?? '';
  };
  const written = valueOf('HTTPS_PROXY');
  if (written === '') return null;
  const address = written.includes('://') ? written : `http://${written}`;
  const url = URL.canParse(address) ? new URL(address) : null;
  if (url === null || !/^https?:$/.test(url.protocol)) {
    problems.push({
      severity: 'warning',
      file: 'environment',
      line: null,
      where: 'HTTPS_PROXY',
      ...ENVIRONMENT_FAULTS.proxy(),
    });
    return null;
  }
  return {
    url: `${url.protocol}//${url.host}`,
    login: url.username === '' ? null : `${decoded(url.username)}:${decoded(url.password)}`,
    except: valueOf('NO_PROXY').split(/[\s,]+/),
  };
}

/** Many write a password as it is, though an address wants some of its characters as `%40`. */
function decoded(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}

export function passwordOf(proxy: Proxy | null): readonly string[] {
  const login = proxy?.login ?? '';
  const password = login.slice(login.indexOf(':') + 1);
  return password === '' ? [] : [password];
}
