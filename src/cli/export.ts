/** Exports a cluster's timeline in every format. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { renderExportFile, loadReportSubject } from '../app/timeline/report.ts';
import { requireClusterName } from '../domain/common/ids.ts';
import type { Lockstep } from '../bootstrap.ts';
import { REPORT_FORMATS } from '../report/formats.ts';

/**
 * Writes the same files as `timeline --format` to `dir`, in every format, and returns their paths. An image that cannot
 * be rendered is skipped.
 */
export async function exportTimeline(lockstep: Lockstep, name: string, dir: string): Promise<readonly string[]> {
  const { store, deps } = lockstep;
  const cluster = requireClusterName(name);
  const entries = await store.listTimeline({ cluster });
  const subject = await loadReportSubject(deps, { kind: 'cluster', name, cluster, incident: null, entries });
  mkdirSync(dir, { recursive: true, mode: 0o700 });
  const paths: string[] = [];
  for (const format of REPORT_FORMATS) {
    const file = await renderExportFile(deps, subject, format);
    if (!file.ok) continue;
    const path = join(dir, `timeline-${name}.${format}`);
    writeFileSync(path, file.value.bytes, { mode: 0o600 });
    paths.push(path);
  }
  return paths;
}
