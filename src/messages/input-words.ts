/** The English words that the parser recognizes around commands. Synonyms of commands are in their definitions. */

function words(list: string): ReadonlySet<string> {
  return new Set(list.split(' '));
}

/** Words that people put around names, as in `restart lxd on members m1 and m2`. */
export const NAME_FILLERS = words(
  'the lxd daemon service on in of for from at and cluster member members node nodes host hosts server',
);
