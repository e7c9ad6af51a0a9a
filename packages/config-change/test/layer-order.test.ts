import { startReplica } from '@rsl/core';
import { DigestMachine, MemoryNetwork, memoryLog, memoryTransport } from '@rsl/core/testing';
import { expect, test } from 'vitest';
import { configChange } from '../src/index.ts';

test.each([
  // The chain would not hear of a snapshot that a layer behind it installs.
  [() => [configChange(), onChannel(30)], 'config-change has to be the last one'],
  [() => [onChannel(30), onChannel(30)], 'shares channel 30'],
  [() => [onChannel(3)], 'from 16 to 255'],
])('layers that cannot work together are refused at the start: %#', async (layers, why) => {
  const started = startReplica({
    group: 'tested',
    self: 1,
    stateMachine: new DigestMachine(),
    log: memoryLog(),
    transport: memoryTransport(new MemoryNetwork(), 'memory:1'),
    layers: layers(),
  });
  await expect(started).rejects.toThrow(why);
});

function onChannel(channel: number) {
  const { application, engine } = configChange();
  return { name: 'other', channel, application, engine };
}
