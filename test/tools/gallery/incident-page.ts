/**
 * Exports a long sample incident: its chart in light and dark, and screenshots of its report page in light, dark, phone
 * and print layouts.
 */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { asJson, asText, type Json } from '../../support/chat/chat-http.ts';
import { renderSample } from '../../support/records/incident-sample.ts';
import { openPage, withBrowser, type Send } from './screenshots.ts';

const PAGE = 'timeline.html';

/** Writes the report and its charts. Returns the path of the HTML page. */
export async function writeIncident(folder: string): Promise<string> {
  mkdirSync(folder, { recursive: true });
  const { html, svg, light, dark } = await renderSample();
  const page = join(folder, PAGE);
  writeFileSync(page, html);
  writeFileSync(join(folder, 'timeline.svg'), svg);
  writeFileSync(join(folder, 'picture-light.png'), light);
  writeFileSync(join(folder, 'picture-dark.png'), dark);
  return page;
}

interface Viewport {
  readonly name: string;
  readonly width: number;
  readonly height: number;
  readonly media: Json;
}

const scheme = (value: 'light' | 'dark'): Json => ({ features: [{ name: 'prefers-color-scheme', value }] });
const VIEWPORTS: readonly Viewport[] = [
  { name: 'page-light', width: 1400, height: 900, media: scheme('light') },
  { name: 'page-dark', width: 1400, height: 1700, media: scheme('dark') },
  { name: 'page-half', width: 1000, height: 1400, media: scheme('light') },
  { name: 'page-phone', width: 390, height: 1900, media: scheme('dark') },
  // A4 landscape, without margins.
  { name: 'page-paper', width: 1047, height: 1480, media: { media: 'print', ...scheme('dark') } },
];

/** Takes the screenshots and returns the names of the files that were written. */
export function captureIncident(chromium: string, folder: string): Promise<readonly string[]> {
  const page = join(folder, PAGE);
  return withBrowser(chromium, async (send) => {
    const names: string[] = [];
    for (const viewport of VIEWPORTS) {
      const { session, close } = await openPage(send, page, viewport, viewport.media);
      const shot = await send('Page.captureScreenshot', { format: 'png' }, session);
      names.push(save(folder, `${viewport.name}.png`, shot));
      if (viewport.name === 'page-dark') names.push(await print(send, session, folder));
      await close();
    }
    return names;
  });
}

/** Prints the page to PDF as a reader with a dark color scheme would. */
async function print(send: Send, session: string, folder: string): Promise<string> {
  const printed = await send('Page.printToPDF', { preferCSSPageSize: true, printBackground: false }, session);
  return save(folder, 'printed.pdf', printed);
}

function save(folder: string, name: string, response: Json): string {
  writeFileSync(join(folder, name), Buffer.from(asText(asJson(response)['data']), 'base64'));
  return name;
}
