/** Tests that the public functions of this package suggest the name of a misspelt option. */
import { probeRdma, rdma } from '../src/index.ts';
import { expect, test } from 'vitest';

const cases: [name: string, typo: string, meant: string, call: (options: never) => unknown][] = [
  ['rdma', 'sharedkey', 'sharedKey', (options) => rdma(options)],
  ['probeRdma', 'laneMax', 'lanesMax', (options) => probeRdma(options)],
];

test.each(cases)('%s rejects %s and suggests %s', async (_, typo, meant, call) => {
  await expect((async () => call({ [typo]: 1 } as never))()).rejects.toMatchObject({
    code: 'RSL_INVALID_OPTION',
    message: expect.stringContaining(`${typo}: unknown option; did you mean ${meant}?`) as string,
  });
});
