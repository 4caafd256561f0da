/** Implements `npm run readme`, which regenerates the man page, the JSON schemas and the generated parts of the docs. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { PAGES, ROOT } from '../../suites/docs/pages.ts';
import { GENERATED_FILES, withGeneratedParts } from './readme.ts';

for (const { path, text } of PAGES) {
  const updated = withGeneratedParts(text);
  if (updated !== text) writeFileSync(path, updated);
}

for (const [path, text] of Object.entries(GENERATED_FILES)) writeFileSync(join(ROOT, path), text);
