/** Writes raft log segments with the simulator's encoder, which is independent of the code that reads them. */
export { encodeSegment, formatSegmentName } from '../../../src/simulator/model/raft-segment.ts';
