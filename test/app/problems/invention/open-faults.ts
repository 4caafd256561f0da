/**
 * The cases in which the property does not hold yet, as the lost parts by scene. These are faults, and not exemptions:
 * the tests report them as to do. Remove an entry to see what Lockstep invents.
 */
export const OPEN_FAULTS: Readonly<Record<string, readonly string[]>> = {};
