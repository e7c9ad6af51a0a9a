/** Runs the conformance suites against the in-memory log, transport and snapshot store. */
import {
  failingLogStoreCases,
  fullDiskLogCases,
  fullDiskSnapshotCases,
  logStoreCases,
  lostTailLogCases,
  MemoryDisk,
  memoryLog,
  MemoryNetwork,
  MemorySnapshotDisk,
  memorySnapshots,
  memoryTransport,
  SeededRandom,
  snapshotStoreCases,
  transportCases,
} from '@rsl/testing';
import { defaultLimits, type Limits, RslError, silentLogger } from '@rsl/core';
import { type OpenContext, systemClock } from '@rsl/core/protocol';
import { describe, test } from 'vitest';

const context = (self: number, limits: Partial<Limits> = {}): OpenContext => ({
  group: 'conformance',
  self,
  limits: { ...defaultLimits, ...limits },
  clock: systemClock,
  random: new SeededRandom(self),
  logger: silentLogger,
});

describe('memoryLog', () => {
  for (const { name, run } of logStoreCases) {
    test(name, async () => {
      const disk = new MemoryDisk();
      await run(() => memoryLog({ disk }).open(context(1)));
    });
  }
  for (const { name, run } of lostTailLogCases) {
    test(name, async () => {
      const disk = new MemoryDisk();
      const prepareTailLoss = () => {
        const { length } = disk.records;
        return () => disk.loseTail(disk.records.length - length);
      };
      await run({ open: () => memoryLog({ disk }).open(context(1)), prepareTailLoss });
    });
  }
  for (const { name, run } of failingLogStoreCases) {
    test(name, async () => {
      const disk = new MemoryDisk();
      await run(async () => ({
        log: await memoryLog({ disk }).open(context(1)),
        fail: () => {
          disk.failure = new RslError('RSL_STORAGE_FAILED', 'injected failure');
        },
      }));
    });
  }
  for (const { name, run } of fullDiskLogCases) {
    test(name, async () => {
      const disk = new MemoryDisk();
      await run(async () => ({
        log: await memoryLog({ disk }).open(context(1)),
        fill: () => void (disk.isFull = true),
        free: () => void (disk.isFull = false),
      }));
    });
  }
});

describe('memoryTransport', () => {
  for (const { name, run } of transportCases) {
    test(name, async () => {
      let network: MemoryNetwork | undefined;
      let opened = 0;
      await run(async (limits, guestTimeoutMs = 5_000) => {
        network ??= new MemoryNetwork({ guestTimeoutMs });
        opened += 1;
        const address = `memory:${opened}`;
        const transport = await memoryTransport(network, address).open(context(opened, limits));
        return { transport, addresses: { memory: address } };
      });
    });
  }
});

describe('memorySnapshots', () => {
  for (const { name, run } of snapshotStoreCases) {
    test(name, async () => {
      const disk = new MemorySnapshotDisk();
      await run(() => memorySnapshots(disk).open(context(1)));
    });
  }
  for (const { name, run } of fullDiskSnapshotCases) {
    test(name, async () => {
      const disk = new MemorySnapshotDisk();
      await run(async () => ({
        store: await memorySnapshots(disk).open(context(1)),
        fill: () => void (disk.bytesFree = 100_000),
        free: () => void (disk.bytesFree = Infinity),
      }));
    });
  }
});
