/** `npm run readme`: renews the generated parts of the README and of the pages under docs/. */
import { writeFileSync } from 'node:fs';
import { PAGES } from '../docs/pages.ts';
import { withGeneratedParts } from './readme.ts';

for (const { path, text } of PAGES) {
  const renewed = withGeneratedParts(text);
  if (renewed !== text) writeFileSync(path, renewed);
}
