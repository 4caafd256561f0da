import { testRepairs } from '../contract/cluster.ts';
import { rehearsalOf } from './rehearsal-cluster.ts';

// Repairs, on the series that a newcomer meets.
testRepairs('rehearsal 5.21', rehearsalOf('5.21'));

// Releases with the upstream fix, which the lab does not have: the member that went lower waits, and snapd's change hangs on it.
testRepairs('rehearsal with the fix', rehearsalOf('5.21'), [
  { scenario: 'self-healing', line: '', strategy: 'align-revision' },
]);
