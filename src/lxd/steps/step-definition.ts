/** All that is known of one kind of step. Each has a file of its own in `verbs`. */
import type { StepCall } from '../../domain/plan/step.ts';
import type { VerbFacts } from '../../domain/plan/step-type.ts';
import type { Body } from '../shell/build.ts';

export interface Verb<Call extends StepCall = StepCall> extends VerbFacts<Call> {
  /** What its member runs. The same call always gives the same text: its digest is what is approved. Throws on values that no planner may give. */
  text(call: Call): Body;
  /** Only reads, and says `done`, `not-done` or `unknown`: for a step whose outcome was lost. */
  look(call: Call): Body;
  /** Once its effect is there, what may still run of it changes nothing. A stop could still end what a later stage starts. */
  readonly believedEarly?: true;
  /** A second sending joins what the first has begun: that something is missing counts at once. */
  readonly joins?: true;
  /** Its traces on a member carry the run's id, so that nobody else can have left them. */
  readonly leavesTraces?: true;
  /** It goes also to a member that another installation has taken meanwhile. */
  readonly goesWhereHeld?: true;
  /** What makes it fail may be over in a moment: the run then waits for a person, and its approval goes on counting. */
  readonly mayClear?: true;
  /** The reason with which this wait ends before its time, on a sign that can mislead. */
  readonly endsEarly?: string;
}
