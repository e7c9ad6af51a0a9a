/** The format version of the images that `ReplicatedState.save` produces. */
export const imageLayout = 1;
