/** The room for headers in a frame, which the simulator keeps when it shrinks the size limits. */
import { defaultLimits } from '@rsl/core';
import { highestLimits } from '@rsl/core/internal';

/** A frame holds the largest batch and the largest command. The rest of it is for headers. */
export const frameOverheadBytes =
  defaultLimits.frameBytesMax - highestLimits.batchBytesMax - highestLimits.commandBytesMax;
