/** Tests how `rsl-bench block` counts commands. */
import { type ResultListener, RslError } from '@rsl/core';
import { expect, test } from 'vitest';
import { measureThroughput } from './client.ts';

test('failed commands do not count as throughput', async () => {
  const error = new RslError('RSL_NOT_LEADER', 'there is no leader');
  const proposeMany = (commands: readonly Uint8Array[], listener: ResultListener): void => {
    setImmediate(() => {
      for (const i of commands.keys()) listener.error(i, error);
    });
  };
  expect(await measureThroughput({ proposeMany }, Uint8Array.of(1), 10, 0)).toBe(0);
});
