import { testLooks } from '../contract/cluster.ts';
import { rehearsalOf } from './rehearsal-cluster.ts';

// The case that Lockstep is for, and nothing wrong but a warning. All of them: contract-looks.long.test.ts.
testLooks('rehearsal 5.0', rehearsalOf('5.0'), ['downgraded-all', 'newer-in-channel']);
