/**
 * Renders SVG to PNG with resvg, off the main thread. Uses two bundled DejaVu fonts and no system fonts, so that images
 * look the same on every host. The build copies them to `dist/fonts`. resvg is loaded on first use.
 */
import { createRequire } from 'node:module';
import { getErrorMessage } from '../../domain/common/errors.ts';
import { err, ok } from '../../domain/common/result.ts';
import type { ImageRenderer } from '../../ports/image.ts';

const require = createRequire(import.meta.url);
const FONT_FAMILY = 'DejaVu Sans';
/** Scale factor that looks sharp on a phone and keeps files well below the chat platforms' size limits. */
const ZOOM = 1.5;

export function createImageRenderer(): ImageRenderer {
  return {
    async png(svg) {
      try {
        const { renderAsync } = await import('@resvg/resvg-js');
        const image = await renderAsync(svg, {
          font: {
            loadSystemFonts: false,
            fontFiles: [require.resolve('#fonts/DejaVuSans.ttf'), require.resolve('#fonts/DejaVuSans-Bold.ttf')],
            defaultFontFamily: FONT_FAMILY,
            sansSerifFamily: FONT_FAMILY,
          },
          fitTo: { mode: 'zoom', value: ZOOM },
          logLevel: 'off',
        });
        return ok(new Uint8Array(image.asPng()));
      } catch (error) {
        return err(getErrorMessage(error));
      }
    },
  };
}
