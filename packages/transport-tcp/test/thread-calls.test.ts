/** Tests the calls between two ends of a channel, both on this thread. */
import { randomUUID } from 'node:crypto';
import { expect, onTestFinished, test } from 'vitest';
import { openThreadCalls } from '../src/thread-calls.ts';

function connectTo<Methods extends object>(methods: Methods) {
  const name = randomUUID();
  const callee = openThreadCalls(name, methods, { keepsThreadAlive: false });
  const caller = openThreadCalls<Methods>(name, {}, { keepsThreadAlive: true });
  onTestFinished(() => {
    caller.$close();
    callee.$close();
  });
  return { callee, caller };
}

test('reports the message of an error that cannot be cloned', async () => {
  const { caller } = connectTo({
    fail: () => Promise.reject(new Error('no such host', { cause: () => {} })),
  });
  await expect(caller.fail()).rejects.toThrow('no such host');
});

test('fails a call whose result cannot be cloned', async () => {
  const { caller } = connectTo({ create: () => () => {} });
  await expect(caller.create()).rejects.toThrow('could not be cloned');
});

test('refuses calls while 2,048 are pending, and accepts them again afterwards', async () => {
  const { caller } = connectTo({ double: (n: number) => 2 * n });
  const pending = Array.from({ length: 2_048 }, (_, i) => caller.double(i));
  await expect(caller.double(0)).rejects.toThrow('2048 calls are already waiting');
  expect(await Promise.all(pending)).toEqual(pending.map((_, i) => 2 * i));
  expect(await caller.double(4)).toBe(8);
});

test('delivers a call that is made just before closing, and drops the reply', async () => {
  const { callee, caller } = connectTo({ detach: (): void => callee.$close() });
  const call = caller.detach();
  caller.$close();
  await expect(call).rejects.toThrow('closed');
  await expect.poll(() => callee.$closed).toBe(true);
});
