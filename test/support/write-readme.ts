/** Implements `npm run readme`, which regenerates the man page and the generated parts of the README and the docs. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { formatManPage } from './man-page.ts';
import { PAGES, ROOT } from '../docs/pages.ts';
import { withGeneratedParts } from './readme.ts';

for (const { path, text } of PAGES) {
  const updated = withGeneratedParts(text);
  if (updated !== text) writeFileSync(path, updated);
}

writeFileSync(join(ROOT, 'docs/lockstep.1'), formatManPage());
