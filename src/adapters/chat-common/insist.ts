/** Sends what is given; where it is refused and less of it might not be, that. Rejects with the last refusal. */
export async function insist<Given, Sent>(
  given: Given,
  send: (given: Given) => Promise<Sent>,
  lessOf: (given: Given, refusal: unknown) => Given | null,
): Promise<Sent> {
  try {
    return await send(given);
  } catch (refusal) {
    const less = lessOf(given, refusal);
    if (less === null) throw refusal;
    return insist(less, send, lessOf);
  }
}
