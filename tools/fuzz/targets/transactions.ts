/** Runs the input as the code of handlers, on a tracked state and on ordinary objects. */
import { crc32 } from 'node:zlib';
import { compareWithModel, type Step } from '@rsl/fixtures/machine/compare.ts';
import type { FuzzTarget } from '../target.ts';

/** A step is one byte of extras, and then the code of one command. */
const stepBytes = 48;

export const target: FuzzTarget = {
  files: ['packages/machine/src/state'],
  inputBytesMax: 16 * stepBytes,
  seeds: () =>
    Array.from({ length: 8 }, (_, seed) =>
      Uint8Array.from({ length: 8 * stepBytes }, (__, i) => crc32(`${seed} ${i}`)),
    ),
  async run(input) {
    const steps: Step[] = [];
    for (let at = 0; at < input.length; at += stepBytes)
      steps.push({ extras: (input[at] ?? 0) % 64, code: input.slice(at + 1, at + stepBytes) });
    await compareWithModel(steps);
  },
  isRefusal: () => false,
};
