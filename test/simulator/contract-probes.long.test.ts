/** @covers src/lxd/member/probe src/lxd/parse src/simulator */
import { testDiagnosisContract } from '../support/contract/cluster.ts';
import { simulatedClusterFactory } from './simulated-cluster.ts';

// Use 5.0, the same series as the lab, so that the results can be compared directly.
testDiagnosisContract('simulator 5.0', simulatedClusterFactory('5.0'));
