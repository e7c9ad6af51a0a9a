/** The format version of an image: the serialized state that `ReplicatedState.save` produces. */
export const imageLayout = 1;
