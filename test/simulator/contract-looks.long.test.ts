import { testLooks } from '../contract/cluster.ts';
import { rehearsalOf } from './rehearsal-cluster.ts';

// The series of the lab, to be held against it one to one.
testLooks('rehearsal 5.0', rehearsalOf('5.0'));
