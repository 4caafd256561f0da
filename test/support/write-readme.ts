/** Implements `npm run readme`, which regenerates the generated parts of the README and the pages under docs/. */
import { writeFileSync } from 'node:fs';
import { PAGES } from '../docs/pages.ts';
import { withGeneratedParts } from './readme.ts';

for (const { path, text } of PAGES) {
  const updated = withGeneratedParts(text);
  if (updated !== text) writeFileSync(path, updated);
}
