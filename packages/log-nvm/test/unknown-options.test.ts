/** Tests that the public functions of this package suggest the name of a misspelt option. */
import { nvmLog } from '../src/index.ts';
import { expect, test } from 'vitest';

const cases: [name: string, typo: string, meant: string, call: (options: never) => unknown][] = [
  ['nvmLog', 'requirePMem', 'requirePmem', (options) => nvmLog('nowhere', options)],
];

test.each(cases)('%s rejects %s and suggests %s', async (_, typo, meant, call) => {
  await expect((async () => call({ [typo]: 1 } as never))()).rejects.toMatchObject({
    code: 'RSL_INVALID_OPTION',
    message: expect.stringContaining(`${typo}: unknown option; did you mean ${meant}?`) as string,
  });
});
