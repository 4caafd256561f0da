/** `doctor`: checks Lockstep's own prerequisites, locally and on the members. */
import { doctor as examineAll } from '../src/app/status/doctor-checks.ts';
import { defineCommand } from '../src/app/parser/command-definition.ts';

export const doctor = defineCommand({
  name: 'doctor',
  summary: "Check SSH, host keys, sudo, clocks, disk space and Lockstep's database, and suggest fixes.",
  params: {},
  role: 'view',
  examples: ['doctor'],
  suggestFor: ['diagnose', 'debug'],
  handle: (ctx) => examineAll(ctx),
});
