import { BaseSequencer, type TestSequencerConstructor, type TestSpecification } from 'vitest/node';

/** Starts the files whose path matches first, because a slow file at the end would leave the other workers idle. */
export function runFirst(slow: readonly RegExp[]): TestSequencerConstructor {
  const isSlow = ({ moduleId }: TestSpecification): boolean => slow.some((pattern) => pattern.test(moduleId));
  return class extends BaseSequencer {
    override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
      const sorted = await super.sort(files);
      return sorted.toSorted((one, other) => Number(isSlow(other)) - Number(isSlow(one)));
    }
  };
}
