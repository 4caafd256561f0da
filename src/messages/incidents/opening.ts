/** What an incident is called where nobody gave it a title. */
export function formatRecoveryIncidentTitle(): string {
  return 'A recovery was asked for';
}

export function formatDefaultIncidentTitle(cluster: string): string {
  return `Something is wrong with ${cluster}`;
}
