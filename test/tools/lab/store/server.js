/**
 * A snap store with one snap, `lxd`, for a snapd that trust.js has prepared. It serves refreshes, the list of channels,
 * downloads and assertions, and registers devices, without which snapd delays its automatic refreshes.
 *
 * usage: server.js FILES ADDRESS PORT
 *
 * FILES has REVISION.snap, root.key and serial.key. Each channel offers the highest revision, also to a cohort.
 */
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { createReadStream, readdirSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { pipeline } from 'node:stream';
import { text } from 'node:stream/consumers';
import { describeKey, readKey, signAssertion, TIMESTAMP } from './assertions.js';

const SNAP_ID = 'lab'.padEnd(32, '0');
const CHANNELS = ['5.0/stable', '5.0/candidate'];
const PUBLISHER = { id: 'canonical', username: 'canonical', 'display-name': 'Canonical', validation: 'verified' };

const [files, address, port] = process.argv.slice(2);
const [rootKey, serialKey] = ['root.key', 'serial.key'].map((name) => readKey(join(files, name)));
const builds = readdirSync(files)
  .filter((name) => /^\d+\.snap$/.test(name))
  .map(readBuild)
  .toSorted((a, b) => b.revision - a.revision);
const [channelHead] = builds;

function readBuild(name) {
  const path = join(files, name);
  const bytes = readFileSync(path);
  const yaml = execFileSync('unsquashfs', ['-cat', path, 'meta/snap.yaml'], { encoding: 'utf8' });
  return {
    path,
    yaml,
    revision: parseInt(name),
    size: bytes.length,
    hash: createHash('sha3-384').update(bytes).digest(),
  };
}

function findBuild(revision) {
  return builds.find((one) => one.revision === Number(revision));
}

function describeBuild({ revision, yaml, size, hash }, { headers }) {
  const readField = (name) => new RegExp(`^${name}: (.+)`, 'm').exec(yaml)[1];
  return {
    ...Object.fromEntries(['name', 'version', 'summary', 'base', 'confinement'].map((name) => [name, readField(name)])),
    'snap-id': SNAP_ID,
    'snap-yaml': yaml,
    type: 'app',
    architectures: ['all'],
    publisher: PUBLISHER,
    revision,
    download: { url: `http://${headers.host}/download/${revision}`, size, 'sha3-384': hash.toString('hex') },
  };
}

function answerAction(action, context, request) {
  if (action.action === 'fetch-assertions')
    return { result: action.action, key: action.key, 'assertion-stream-urls': [] };
  const subject = { 'instance-key': action['instance-key'], name: action.name ?? 'lxd', 'snap-id': SNAP_ID };
  const refuse = (code) => ({ ...subject, result: 'error', error: { code, message: code } });
  if (subject.name !== 'lxd') return refuse('name-not-found');
  const installed = context?.find((one) => one['instance-key'] === action['instance-key']);
  const channel = action.channel ?? installed?.['tracking-channel'];
  const offered = CHANNELS.includes(channel) ? channelHead : undefined;
  const build = action.revision === undefined ? offered : findBuild(action.revision);
  if (build === undefined) return refuse('revision-not-found');
  return { ...subject, result: action.action, snap: describeBuild(build, request), 'effective-channel': channel };
}

function listChannels(request) {
  const snap = describeBuild(channelHead, request);
  const channelMap = CHANNELS.map((name) => {
    const [track, risk] = name.split('/');
    return { ...snap, channel: { name, track, risk, 'released-at': TIMESTAMP } };
  });
  return { name: 'lxd', 'snap-id': SNAP_ID, snap, 'channel-map': channelMap };
}

function signDeclaration() {
  const headers = {
    type: 'snap-declaration',
    'authority-id': 'canonical',
    format: 1,
    series: 16,
    'snap-id': SNAP_ID,
    'snap-name': 'lxd',
    'publisher-id': 'canonical',
    aliases: '\n  -\n    name: lxc\n    target: lxc',
    plugs: '\n  lxd-support:\n    allow-installation: true\n    allow-auto-connection: true',
    timestamp: TIMESTAMP,
  };
  return signAssertion(headers, rootKey);
}

function signRevision(digest) {
  const build = builds.find(({ hash }) => hash.toString('base64url') === digest);
  if (build === undefined) return undefined;
  const headers = {
    type: 'snap-revision',
    'authority-id': 'canonical',
    'snap-sha3-384': digest,
    'developer-id': 'canonical',
    'snap-id': SNAP_ID,
    'snap-revision': build.revision,
    'snap-size': build.size,
    timestamp: TIMESTAMP,
  };
  return signAssertion(headers, rootKey);
}

/** A classic system's brand is `generic`, so the serial comes with a key of that account. */
function signSerial(serialRequest) {
  const headers = {
    type: 'serial',
    'authority-id': 'generic',
    'brand-id': 'generic',
    model: 'generic-classic',
    serial: 'lab',
    'device-key': /^device-key:((?:\n .+)+)/m.exec(serialRequest)[1],
    'device-key-sha3-384': /^sign-key-sha3-384: (.+)/m.exec(serialRequest)[1],
    timestamp: TIMESTAMP,
  };
  const key = signAssertion(describeKey(serialKey, 'generic', 'lab'), rootKey, serialKey.body);
  return `${signAssertion(headers, serialKey)}\n${key}`;
}

/** Returns an assertion as text, a value for JSON, or undefined if there is no such resource. */
function answer(path, body, request) {
  if (path.startsWith('/v2/assertions/snap-revision/')) return signRevision(path.split('/').at(-1));
  switch (path) {
    case '/v2/snaps/refresh': {
      const { actions, context } = JSON.parse(body);
      return { results: actions.map((action) => answerAction(action, context, request)) };
    }
    case '/v2/snaps/info/lxd':
      return listChannels(request);
    case `/v2/assertions/snap-declaration/16/${SNAP_ID}`:
      return signDeclaration();
    case '/api/v1/snaps/auth/request-id':
      return { 'request-id': 'lab' };
    case '/api/v1/snaps/auth/devices':
      return signSerial(body);
    case '/api/v1/snaps/auth/nonces':
      return { nonce: 'lab' };
    case '/api/v1/snaps/auth/sessions':
      return { macaroon: 'lab' };
    default:
      return undefined;
  }
}

/** A client that resumes a download sends a range. */
function sendFile({ path, size }, request, response) {
  const start = Number(/^bytes=(\d+)-$/.exec(request.headers.range ?? '')?.[1] ?? 0);
  response.writeHead(start === 0 ? 200 : 206, { 'Content-Length': size - start });
  pipeline(createReadStream(path, { start }), response, () => response.destroy());
}

async function serve(request, response) {
  const { pathname } = new URL(request.url, 'http://store');
  const file = findBuild(/^\/download\/(\d+)$/.exec(pathname)?.[1]);
  if (file !== undefined) return sendFile(file, request, response);
  const result = answer(pathname, await text(request), request);
  const isAssertion = typeof result === 'string';
  response.writeHead(result === undefined ? 404 : 200, {
    'Content-Type': isAssertion ? 'application/x.ubuntu.assertion' : 'application/json',
  });
  response.end(isAssertion ? result : JSON.stringify(result ?? { 'error-list': [{ code: 'not-found' }] }));
}

createServer((request, response) => {
  serve(request, response).catch((error) => {
    console.error(request.url, error);
    response.destroy();
  });
}).listen(Number(port), address, () => console.log('listening'));
