/** The format version of a snapshot's *image*, the bytes that `ReplicatedState.save` produces. */
export const imageLayout = 1;
