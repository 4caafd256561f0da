/** Golden files for a group of named planner inputs. See `golden.ts` for the format. */
import { expect } from 'vitest';
import { SCENARIOS } from '../../domain/goldens/scenarios/index.ts';
import { answerGolden, formatWording, joinGoldens, type Message, scenarioGolden, withHeading } from './golden.ts';
import type { FormattedAnswer } from './planning.ts';

let scenarioMessages: readonly Message[] | undefined;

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
  scenarioMessages ??= SCENARIOS.flatMap((scenario) => scenarioGolden(scenario).messages);
  const wording = formatWording(messages, scenarioMessages);
  if (wording !== '') await expect(wording).toMatchFileSnapshot(`wording/${name}.txt`);
}
