/** A target that fails for one input prefix in 2^48. Only coverage feedback can lead there. */
import type { FuzzTarget } from '../target.ts';

export const target: FuzzTarget = {
  files: ['tools/fuzz/test/hidden-bug.ts'],
  inputBytesMax: 16,
  seeds: () => [new Uint8Array(8)],
  isRefusal: () => false,
  run(input) {
    if (input[0] !== 11 || input[1] !== 22 || input[2] !== 33) return;
    if (input[3] !== 44 || input[4] !== 55 || input[5] !== 66) return;
    throw new Error('the hidden bug');
  },
};
