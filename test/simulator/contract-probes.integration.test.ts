import { testDiagnosisContract } from '../support/contract/cluster.ts';
import { simulatedClusterFactory } from './simulated-cluster.ts';

// Covers Lockstep's main use case and a healthy cluster with a warning. contract-probes.long.test.ts covers all
// scenarios.
testDiagnosisContract('simulator 5.0', simulatedClusterFactory('5.0'), ['downgraded-all', 'newer-in-channel']);
