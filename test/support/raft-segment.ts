/** Writes raft log segments with the simulator's encoder, which is independent of the code that reads them. */
export { encodeSegment, formatSegmentName, type RaftEntry } from '../../src/simulator/model/raft-segment.ts';
