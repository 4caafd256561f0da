/** What an incident is called where nobody gave it a title. */
export function askedForTitle(): string {
  return 'A recovery was asked for';
}

export function somethingWrongTitle(cluster: string): string {
  return `Something is wrong with ${cluster}`;
}
