/**
 * Takes screenshots of page elements with a locally installed Chromium. It speaks the DevTools protocol over two pipes,
 * so nothing is downloaded and no port is opened. https://chromedevtools.github.io/devtools-protocol/
 */
import { spawn, type ChildProcess } from 'node:child_process';
import { accessSync, constants, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import type { Readable, Writable } from 'node:stream';
import { pathToFileURL } from 'node:url';
import { asJson, asList, asText, type Json } from '../../support/chat/chat-http.ts';

const NAMES = ['chromium', 'chromium-browser', 'google-chrome'];
const ARGUMENTS = ['--headless', '--no-sandbox', '--disable-gpu', '--hide-scrollbars', '--remote-debugging-pipe'];

/** Returns the executable in `CHROME`, or else the first browser in PATH. Returns null if there is none. */
export function findChromium(environment: NodeJS.ProcessEnv): string | null {
  const folders = (environment['PATH'] ?? '').split(delimiter).filter((folder) => folder !== '');
  const paths = folders.flatMap((folder) => NAMES.map((name) => join(folder, name)));
  const given = environment['CHROME'];
  return [...(given === undefined ? [] : [given]), ...paths].find(isExecutable) ?? null;
}

function isExecutable(path: string): boolean {
  try {
    accessSync(path, constants.X_OK);
    return true;
  } catch {
    return false;
  }
}

export interface ScreenshotOptions {
  readonly chromium: string;
  /** The pages to capture, each with the output directory for the screenshots of its articles. */
  readonly pages: readonly { readonly page: string; readonly folder: string }[];
  /** Defaults to `png`. `webp` files are about a third of the size. */
  readonly format?: 'png' | 'webp';
}

/** Resolves to the number of screenshots. */
export function takeScreenshots({ chromium, pages, format = 'png' }: ScreenshotOptions): Promise<number> {
  return withBrowser(chromium, async (send) => {
    let count = 0;
    for (const { page, folder } of pages) count += await capturePage(send, { page, folder, format });
    return count;
  });
}

/** Starts a browser, runs `work`, and then shuts the browser down. */
export async function withBrowser<T>(chromium: string, work: (send: Send) => Promise<T>): Promise<T> {
  const profile = mkdtempSync(join(tmpdir(), 'lockstep-gallery-'));
  const browser = spawn(chromium, [...ARGUMENTS, `--user-data-dir=${profile}`], {
    stdio: ['ignore', 'ignore', 'ignore', 'pipe', 'pipe'],
  });
  try {
    const send = connectDevTools(browser);
    const result = await work(send);
    await send('Browser.close');
    return result;
  } finally {
    await killBrowser(browser);
    rmSync(profile, { recursive: true, force: true });
  }
}

function killBrowser(browser: ChildProcess): Promise<void> {
  if (browser.exitCode !== null || browser.signalCode !== null || browser.pid === undefined) return Promise.resolve();
  return new Promise((ended) => {
    browser.once('exit', () => ended());
    browser.kill('SIGKILL');
  });
}

export type Send = (method: string, params?: Json, session?: string) => Promise<Json>;

function connectDevTools(browser: ChildProcess): Send {
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- pipes, as asked for in `stdio`
  const [, , , toBrowser, fromBrowser] = browser.stdio as unknown as [null, null, null, Writable, Readable];
  const waiting = new Map<number, { readonly done: (result: Json) => void; readonly fail: (error: Error) => void }>();
  const failAll = (reason: string): void => {
    for (const { fail } of waiting.values()) fail(new Error(reason));
    waiting.clear();
  };
  let rest = '';
  fromBrowser.setEncoding('utf8').on('data', (chunk: string) => {
    const parts = (rest + chunk).split('\0');
    rest = parts.pop() ?? '';
    for (const part of parts) {
      const response = asJson(JSON.parse(part));
      const call = waiting.get(Number(response['id']));
      waiting.delete(Number(response['id']));
      if (response['error'] !== undefined) call?.fail(new Error(asText(asJson(response['error'])['message'])));
      else call?.done(asJson(response['result']));
    }
  });
  toBrowser.on('error', () => failAll('the pipe to the browser failed'));
  browser.on('error', (error) => failAll(error.message));
  browser.on('exit', () => failAll('the browser exited'));
  let id = 0;
  return (method, params = {}, sessionId) =>
    new Promise((done, fail) => {
      id += 1;
      waiting.set(id, { done, fail });
      toBrowser.write(`${JSON.stringify({ id, method, params, ...(sessionId === undefined ? {} : { sessionId }) })}\0`);
    });
}

/** Browser-side script that waits for fonts to load and returns the bounding box of each article. */
const BOXES = `document.fonts.ready.then(() => [...document.querySelectorAll('article')].map((one) => {
  const { x, y, width, height } = one.getBoundingClientRect();
  return { id: one.id, x: x + scrollX, y: y + scrollY, width, height };
}))`;

async function capturePage(
  send: Send,
  { page, folder, format }: ScreenshotOptions['pages'][number] & Required<Pick<ScreenshotOptions, 'format'>>,
): Promise<number> {
  const { session, close } = await openPage(send, page, { width: 1900, height: 1000 });
  const response = await evaluate(send, BOXES, session);
  const boxes = asList(asJson(asJson(response)['result'])['value']).map(asJson);
  for (const { id, ...box } of boxes) {
    const clip = { ...box, scale: 1 };
    const shot = await send('Page.captureScreenshot', { format, clip, captureBeyondViewport: true }, session);
    writeFileSync(join(folder, `${asText(id)}.${format}`), Buffer.from(asText(shot['data']), 'base64'));
  }
  await close();
  return boxes.length;
}

interface OpenPage {
  readonly session: string;
  readonly close: () => Promise<void>;
}

/**
 * Opens a local file in a window of this size. `media` holds emulated media settings, such as `prefers-color-scheme`.
 */
export async function openPage(
  send: Send,
  page: string,
  size: { readonly width: number; readonly height: number },
  media: Json = {},
): Promise<OpenPage> {
  const url = pathToFileURL(page).href;
  const { targetId } = await send('Target.createTarget', { url: 'about:blank' });
  const { sessionId } = await send('Target.attachToTarget', { targetId, flatten: true });
  const session = asText(sessionId);
  await send('Emulation.setDeviceMetricsOverride', { ...size, deviceScaleFactor: 1, mobile: false }, session);
  await send('Emulation.setEmulatedMedia', media, session);
  await send('Page.navigate', { url }, session);
  await waitForLoad(send, url, session);
  return { session, close: async () => void (await send('Target.closeTarget', { targetId })) };
}

/** Waits until the page has loaded. Evaluation errors are ignored, because they can occur during navigation. */
async function waitForLoad(send: Send, url: string, session: string): Promise<void> {
  const params = { expression: 'document.readyState + " " + location.href', returnByValue: true };
  const isLoaded = async (): Promise<boolean> => {
    const response = await send('Runtime.evaluate', params, session).catch(() => ({}));
    return asJson(asJson(response)['result'])['value'] === `complete ${url}`;
  };
  while (!(await isLoaded())) await new Promise((turn) => setTimeout(turn, 20));
}

function evaluate(send: Send, expression: string, session: string): Promise<Json> {
  return send('Runtime.evaluate', { expression, awaitPromise: true, returnByValue: true }, session);
}
