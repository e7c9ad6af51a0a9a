/** Tests that `startReplica` rejects invalid combinations of layers. */
import { startReplica } from '@rsl/core';
import { DigestMachine, memoryLog, MemoryNetwork, memoryTransport } from '@rsl/testing';
import { expect, test } from 'vitest';
import { configChange } from '../src/index.ts';

test.each([
  // The configuration chain would not learn of a snapshot that a later layer installs.
  [() => [configChange(), layerOnChannel(30)], 'config-change must be the last layer'],
  [() => [layerOnChannel(30), layerOnChannel(30)], 'shares channel 30'],
  [() => [layerOnChannel(3)], 'from 16 to 255'],
])('rejects incompatible layers at startup: %#', async (layers, message) => {
  const started = startReplica({
    group: 'tested',
    self: 1,
    stateMachine: new DigestMachine(),
    log: memoryLog(),
    transport: memoryTransport(new MemoryNetwork(), 'memory:1'),
    layers: layers(),
  });
  await expect(started).rejects.toThrow(message);
});

function layerOnChannel(channel: number) {
  const { application, engine } = configChange();
  return { name: 'other', channel, application, engine };
}
