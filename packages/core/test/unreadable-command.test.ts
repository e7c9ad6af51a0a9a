import { typed } from '@rsl/core';
import { expect, onTestFinished, test } from 'vitest';
import { MemoryClientNetwork } from '../src/testing/memory-client-network.ts';
import { Cluster, until } from './cluster.ts';

test('a command that no replica could decode is refused alone, and stops nobody', async () => {
  const doubles = () => typed({ execute: (n: number) => 2 * n, snapshot: () => 0, restore() {} });
  const { codec } = doubles();
  const clients = new MemoryClientNetwork();
  const cluster = await new Cluster({ clients, machine: doubles }).bootstrap();
  onTestFinished(() => cluster.close());
  const heard: unknown[] = [];
  // A list of three that ends after the first.
  const unreadable = Uint8Array.of(0x93, 1);
  // Whoever has been at another replica before cannot know what that one made of it.
  const client = cluster.client({ connectTo: 'any' });
  onTestFinished(() => client.close());
  client.proposeMany([codec.encodeCommand(1), unreadable, codec.encodeCommand(2)], {
    result: (i, result) => void (heard[i] = codec.decodeResult(result)),
    error: (i, { code, outcome }) => void (heard[i] = `${code} ${outcome}`),
  });
  const hasStopped = (): boolean =>
    [1, 2, 3].some((id) => cluster.replica(id).status().state === 'stopped');
  await until('all are answered', () => heard.filter(Boolean).length === 3 || hasStopped());
  expect(heard).toEqual([2, 'RSL_COMMAND_UNREADABLE not-executed', 4]);
  expect(codec.decodeResult(await client.propose(codec.encodeCommand(3)))).toBe(6);
});
