/** Checks that the conformance suites pass adapters that are unusual but break no rule. */
import { RslError } from '@rsl/core';
import { higherBallot, zeroBallot } from '@rsl/core/protocol';
import { describe, test } from 'vitest';
import { logSuite, override, snapshotSuite, transportSuite } from '../memory-suites.ts';

const suites = {
  'a log that repeats its promise': logSuite((log) => ({
    async recover(visit) {
      let ballot = zeroBallot;
      const info = await log.recover((record) => {
        if (record.kind === 'promise') ballot = higherBallot(ballot, record.ballot);
        if (record.kind === 'vote') ballot = higherBallot(ballot, record.vote.ballot);
        visit(record);
      });
      visit({ kind: 'promise', ballot });
      return info;
    },
  })),
  'a log that deletes superseded metadata at once': logSuite((log, disk) => ({
    truncate(before) {
      log.truncate(before);
      disk.records = disk.records.filter(
        ({ kind }, i, all) =>
          !['configuration', 'creation', 'start'].includes(kind) ||
          i === all.findLastIndex((other) => other.kind === kind),
      );
    },
  })),
  'a log that stores a truncation only with the next append': logSuite((log) => {
    let { firstSlot } = log.info();
    return {
      truncate: (before) => void (firstSlot = Math.max(firstSlot, before)),
      append(records, done) {
        if (firstSlot > log.info().firstSlot) log.truncate(firstSlot);
        log.append(records, done);
      },
      async read(from, to, bytesMax) {
        if (from < firstSlot) throw new RslError('RSL_LOG_TRUNCATED', 'truncated');
        return log.read(from, to, bytesMax);
      },
      info() {
        const info = log.info();
        return { ...info, firstSlot, lastSlot: info.lastSlot < firstSlot ? 0 : info.lastSlot };
      },
    };
  }),
  'a log that overestimates a lost tail': logSuite((log) => ({
    async recover(visit) {
      const info = await log.recover(visit);
      return { ...info, lostTail: info.lostTail && { ...info.lostTail, through: 1_000 } };
    },
  })),
  'a log that refuses to open with a lost tail': logSuite((_, disk) => {
    if (disk.lostTail !== undefined) throw new RslError('RSL_LOG_CORRUPT', 'lost tail');
    return {};
  }),
  'a snapshot store with one location and a detailed key': snapshotSuite((_, disk) => ({
    locationOf: () => 'snapshots.db',
    findPartialCopy: async () => disk.partialCopy?.meta,
  })),
  'a snapshot store that reads short Buffers': snapshotSuite((store) => ({
    async open(meta) {
      const reader = await store.open(meta);
      return override(reader, {
        read: async (offset, bytesMax) =>
          Buffer.from(await reader.read(offset, Math.ceil(bytesMax / 2))),
      });
    },
  })),
  'a transport without drain after an oversized frame': transportSuite({
    endpoint: (endpoint, frameBytesMax) => ({
      send: (to, lane, parts) =>
        Buffer.concat(parts).length <= frameBytesMax && endpoint.send(to, lane, parts),
    }),
  }),
  'a transport that duplicates frames': transportSuite({
    endpoint: (endpoint) => ({
      send(to, lane, parts) {
        const isQueued = endpoint.send(to, lane, parts);
        if (isQueued) endpoint.send(to, lane, parts);
        return isQueued;
      },
    }),
  }),
  'a transport that loses the first of every ten frames': transportSuite({
    events(events) {
      let count = 0;
      return { frame: (from, frame) => count++ % 10 !== 0 && events.frame(from, frame) };
    },
  }),
  'a transport that reuses the bytes of a frame': transportSuite({
    events: (events) => ({
      frame(from, frame) {
        events.frame(from, frame);
        frame.fill(0);
      },
    }),
  }),
};

describe.each(Object.entries(suites))('%s', (_, cases) => {
  for (const { name, run } of cases) test(name, run);
});
