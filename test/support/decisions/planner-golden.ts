/** Golden files for a group of named planner inputs. See `golden.ts` for the format. */
import { readdirSync, readFileSync } from 'node:fs';
import { expect } from 'vitest';
import { answerGolden, formatWording, joinGoldens, type Message, withHeading } from './golden.ts';
import type { FormattedAnswer } from './planning.ts';

const SCENARIO_WORDING = new URL('../../domain/goldens/wording/', import.meta.url);

/** Reads the scenarios' messages from their golden files, which `npm test` checks and an update rewrites first. */
function readScenarioMessages(): readonly Message[] {
  return readdirSync(SCENARIO_WORDING).flatMap((file) => {
    const lines = readFileSync(new URL(file, SCENARIO_WORDING), 'utf8').matchAll(/^(.*?): (.*)$/gm);
    return [...lines].map(([, key, text]): Message => [key, text]);
  });
}

/** Checks `decisions/NAME.txt`, and `wording/NAME.txt` for the messages that no scenario produces. */
export async function expectPlannerGolden(
  name: string,
  cases: Readonly<Record<string, () => FormattedAnswer>>,
): Promise<void> {
  const { decisions, messages } = joinGoldens(
    Object.entries(cases).map(([label, make]) => {
      const golden = answerGolden(make().raw);
      // Omit the alternative strategies, which the scenario goldens already cover.
      return withHeading(label, {
        decisions: golden.decisions.filter((line) => !/^(?:or|not) /.test(line)),
        messages: golden.messages.filter(([key]) => !key.startsWith('alternative ')),
      });
    }),
  );
  await expect(decisions.join('\n')).toMatchFileSnapshot(`decisions/${name}.txt`);
  const wording = formatWording(messages, readScenarioMessages());
  if (wording !== '') await expect(wording).toMatchFileSnapshot(`wording/${name}.txt`);
}
