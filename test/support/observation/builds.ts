/**
 * LXD snap builds for tests. Versions and revisions have the format that `snap list` prints, and the API extension
 * counts are those of the real releases.
 */
import { listFakeExtensionNames } from './releases.ts';

export interface Build {
  readonly version: string;
  readonly revision: string;
  readonly tracking: string;
  readonly extensions: number;
  readonly schema: number;
  readonly localSchema: number;
  readonly names: readonly string[];
  readonly hasFix: boolean;
}

function defineBuild(
  version: string,
  revision: string,
  series: string,
  extensions: number,
  schema: number,
  hasFix = false,
): Build {
  return {
    version,
    revision,
    tracking: `${series}/stable`,
    extensions,
    schema,
    localSchema: schema === 60 ? 42 : 43,
    names: listFakeExtensionNames(series, extensions),
    hasFix,
  };
}

export const BUILDS = {
  '5.0.0': defineBuild('5.0.0-e478009', '500', '5.0', 306, 60),
  '5.0.1': defineBuild('5.0.1-9dcf35b', '501', '5.0', 313, 60),
  '5.0.2': defineBuild('5.0.2-838e1b2', '502', '5.0', 318, 60),
  '5.0.4': defineBuild('5.0.4-a3c1b2d', '504', '5.0', 340, 60),
  '5.0.5': defineBuild('5.0.5-b4d2c3e', '505', '5.0', 340, 60),
  '5.2': defineBuild('5.2-79c3c3b', '520', '5', 313, 60),
  '5.4': defineBuild('5.4-1ff8d34', '540', '5', 317, 62),
  '5.21.2': defineBuild('5.21.2-2f4ba6b', '30131', '5.21', 387, 73),
  '5.21.3': defineBuild('5.21.3-75def3c', '32455', '5.21', 402, 73),
  '5.21.4': defineBuild('5.21.4-aee7e08', '38767', '5.21', 433, 73, true),
  '5.21.5': defineBuild('5.21.5-c5ae129', '38800', '5.21', 442, 73, true),
  '6.1': defineBuild('6.1-0f1a2b3', '30200', '6', 387, 73),
  '6.6': defineBuild('6.6-4c5d6e7', '38700', '6', 448, 78, true),
  // These builds are newer than the release table. Their API extension counts are made up.
  '5.21.9': defineBuild('5.21.9-9a9a9a9', '42900', '5.21', 450, 73, true),
  '5.21.10': defineBuild('5.21.10-10a10a1', '43000', '5.21', 455, 73, true),
  '6.10.1': defineBuild('6.10.1-a1a1a1a', '44100', '6', 480, 90, true),
  '6.10.2': defineBuild('6.10.2-b2b2b2b', '44200', '6', 482, 90, true),
} as const satisfies Readonly<Record<string, Build>>;

export type BuildName = keyof typeof BUILDS;
