/**
 * Tests SVG to PNG rendering, which uses bundled fonts, runs off the main thread and returns errors instead of
 * throwing.
 */
import { inflateSync } from 'node:zlib';
import { describe, expect, test } from 'vitest';
import { createImageRenderer } from '../../../src/adapters/image/resvg.ts';
import { renderSample } from '../../support/records/incident-sample.ts';

const SVG = (inner: string): string =>
  `<svg xmlns="http://www.w3.org/2000/svg" width="200" height="40"><style>.ink{fill:#ff0000}</style>${inner}</svg>`;

describe('the image renderer', () => {
  test('renders at 1.5 times the SVG size for high-density screens', async () => {
    const result = await createImageRenderer().png(SVG('<rect width="10" height="10" class="ink"/>'));
    expect(result.ok && readPngSize(result.value)).toEqual({ width: 300, height: 60 });
  });

  test('renders text without system fonts', async () => {
    const renderer = createImageRenderer();
    const [blank, withText] = await Promise.all([
      renderer.png(SVG('')),
      renderer.png(SVG('<text x="4" y="20" class="ink" font-family="DejaVu Sans">waiting</text>')),
    ]);
    if (!blank.ok || !withText.ok) throw new Error('rendering failed');
    expect(countNonBlankBytes(blank.value)).toBe(0);
    expect(countNonBlankBytes(withText.value)).toBeGreaterThan(200);
  });

  test('renders a long incident in both the light and the dark theme', async () => {
    const { light, dark } = await renderSample();
    expect(readPngSize(light)).toEqual(readPngSize(dark));
    expect(readPngSize(light).width).toBe(1920);
    expect(Buffer.from(light).equals(Buffer.from(dark))).toBe(false);
  });

  test('returns an error message for an invalid SVG', async () => {
    const result = await createImageRenderer().png('<svg');
    expect(result.ok).toBe(false);
    expect(result.ok ? '' : result.error).not.toBe('');
  });
});

function readPngSize(png: Uint8Array): { readonly width: number; readonly height: number } {
  const bytes = Buffer.from(png);
  return { width: bytes.readUInt32BE(16), height: bytes.readUInt32BE(20) };
}

/** Counts the bytes of PNG pixel data with a value above 4, which is enough to detect a blank image. */
function countNonBlankBytes(png: Uint8Array): number {
  const bytes = Buffer.from(png);
  const data: Buffer[] = [];
  for (let offset = 8; offset < bytes.length; ) {
    const length = bytes.readUInt32BE(offset);
    if (bytes.toString('latin1', offset + 4, offset + 8) === 'IDAT')
      data.push(bytes.subarray(offset + 8, offset + 8 + length));
    offset += length + 12;
  }
  return inflateSync(Buffer.concat(data)).filter((byte) => byte > 4).length;
}
