/** Relates the slots of a restored group to those of the group that saved the backup. */

/**
 * The old group may have used any number of slots after the saved state. The new group skips this
 * many, or three years of 10,000 slots per second. A power of ten keeps the old slot legible.
 */
export const skippedSlotCount = 10 ** 12;
