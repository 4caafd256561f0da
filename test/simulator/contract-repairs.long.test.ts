/** @covers src/lxd/member/steps src/simulator */
import { testRecoveryContract } from '../support/contract/cluster.ts';
import { simulatedClusterFactory } from './simulated-cluster.ts';

// Run the repair contract on 5.21, the series that new users see in the simulator.
testRecoveryContract('simulator 5.21', simulatedClusterFactory('5.21'));

// Releases with the upstream fix, which the lab does not have. The downgraded member waits, which blocks the snapd
// change.
testRecoveryContract('simulator with the upstream fix', simulatedClusterFactory('5.21'), [
  { scenario: 'self-healing', line: '', strategy: 'align-revision' },
]);
