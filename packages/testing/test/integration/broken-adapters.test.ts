/** Checks that the conformance suites fail an adapter that breaks one rule of its interface. */
import type { PeerAddress } from '@rsl/core';
import type { LogInfo } from '@rsl/core/protocol';
import { assert, expect, test, vi } from 'vitest';
import {
  type BoundCase,
  type ClientChange,
  clientSuite,
  type LogChange,
  logSuite,
  override,
  type SnapshotChange,
  snapshotSuite,
  type TransportChange,
  transportSuite,
} from '../memory-suites.ts';

type Fault<Change> = readonly [fault: string, failingCase: string, change: Change];

const reporting =
  (fields: Partial<LogInfo>): LogChange =>
  (log) => ({
    info: () => ({ ...log.info(), ...fields }),
    recover: async (visit) => ({ ...(await log.recover(visit)), ...fields }),
  });
const afterRepair =
  (fields: Partial<LogInfo>): LogChange =>
  (log, disk) =>
    disk.lostTail === undefined ? {} : reporting(fields)(log, disk);
const forgetting =
  (kind: string): LogChange =>
  (log) => ({
    recover: (visit) => log.recover((record) => record.kind !== kind && visit(record)),
  });

const logFaults: Fault<LogChange>[] = [
  [
    "opens another replica's log",
    'RSL_WRONG_STORE',
    (_, disk) => {
      disk.owner = undefined;
      return {};
    },
  ],
  ['reports constant free space', 'bytesFree falls', reporting({ bytesFree: 2 ** 40 })],
  ['reports a constant position', 'position grows', reporting({ position: 1 })],
  ['hides a lost tail', 'reports a lost tail, and', reporting({ lostTail: undefined })],
  ['raises its position in a repair', 'reports a lost tail, and', afterRepair({ position: 1_000 })],
  [
    'bounds a lost tail above its promise',
    'reports a lost tail, and',
    afterRepair({ lostTail: { through: 4, ballot: { configuration: 9, round: 9, proposer: 9 } } }),
  ],
  ['loses firstSlot with its tail', 'restores firstSlot', reporting({ firstSlot: 1 })],
  ['counts a failed append', 'after a write fails', reporting({ lastSlot: 2 })],
  ['forgets the promise of a truncated vote', 'highest vote ballot', forgetting('promise')],
  ['forgets the lease with its store ID', 'keeps the metadata', forgetting('lease')],
  [
    'invents a promise',
    'recover skips',
    (log) => ({
      recover(visit) {
        visit({ kind: 'promise', ballot: { configuration: 9, round: 9, proposer: 9 } });
        return log.recover(visit);
      },
    }),
  ],
  [
    'erases a corrupt vote',
    'torn write',
    (_, disk) => {
      disk.records.shift();
      return {};
    },
  ],
  [
    'resets its position with its store ID',
    'keeps the metadata',
    (log, disk) => ({
      changeStoreId: () => log.changeStoreId().finally(() => (disk.position = 0)),
    }),
  ],
  [
    'never discards outcomes',
    'eventually discards',
    (log, disk) => ({
      truncate(before) {
        const outcomes = disk.records.filter(({ kind }) => kind === 'outcomes');
        log.truncate(before);
        disk.records.push(...outcomes);
      },
      async recover(visit) {
        for (const record of disk.records) visit(record);
        return log.info();
      },
    }),
  ],
  [
    'stores a part of an append',
    'a full disk',
    (log, disk) => ({
      append(records, done) {
        disk.persist(records.slice(0, -1));
        log.append(records.slice(-1), done);
      },
    }),
  ],
  ['ignores bytesMax', 'bytesMax', (log) => ({ read: (from, to) => log.read(from, to, Infinity) })],
  ['probes without a write', 'a probe detects', () => ({ probe: (done) => queueMicrotask(done) })],
  [
    'reports no progress',
    'ioProgress',
    () => ({ ioProgress: () => ({ steps: 0, isPending: false }) }),
  ],
  ['calls every store discarded', 'hasDiscardedStore', () => ({ hasDiscardedStore: () => true })],
];

const snapshotFaults: Fault<SnapshotChange>[] = [
  [
    "opens another group's store",
    'RSL_WRONG_STORE',
    (_, disk) => {
      disk.group = undefined;
      return {};
    },
  ],
  [
    'verifies nothing',
    'corrupt content',
    (store) => ({
      open: async (meta) => override(await store.open(meta), { verify: async () => {} }),
    }),
  ],
  [
    'ignores the layout',
    'descriptor',
    (store) => ({ create: (descriptor) => store.create({ ...descriptor, layout: 1 }) }),
  ],
  [
    'deletes a snapshot before it is replaced',
    'survives an aborted',
    (store, disk) => ({
      create: (descriptor) =>
        store.create(descriptor).finally(() => disk.snapshots.delete(descriptor.slot)),
    }),
  ],
  [
    'resumes the copy of another snapshot',
    'a different snapshot',
    (store, disk) => ({
      copy(meta) {
        if (disk.partialCopy?.meta.slot === meta.slot)
          disk.partialCopy = { ...disk.partialCopy, meta };
        return store.copy(meta);
      },
    }),
  ],
  [
    'always reclaims the partial copy',
    'only on request',
    (store) => ({ reclaim: async () => store.reclaim?.({ partialCopy: true }) }),
  ],
  [
    'reclaims a committed snapshot',
    'no committed one',
    (store) => ({ reclaim: () => store.discardBefore(2) }),
  ],
  [
    'understates its footprint',
    'footprint',
    () => ({ footprint: async () => ({ volume: '1', newestBytes: 0 }) }),
  ],
  ['leaves its writers open', 'close aborts', () => ({ close: async () => {} })],
];

const transportFaults: Fault<TransportChange>[] = [
  [
    "ignores a peer's new address",
    'new address',
    {
      endpoint(endpoint) {
        let first: readonly PeerAddress[] | undefined;
        return { setPeers: (peers) => endpoint.setPeers((first ??= peers)) };
      },
    },
  ],
  [
    'ignores a frame handler that throws',
    'handler that throws',
    {
      events: (events) => ({
        frame(from, frame) {
          try {
            events.frame(from, frame);
          } catch {
            // The connection stays open.
          }
        },
      }),
    },
  ],
  [
    'delivers a Buffer',
    'both directions',
    { events: (events) => ({ frame: (from, frame) => events.frame(from, Buffer.from(frame)) }) },
  ],
  [
    'reports the wrong peer as down',
    'up and down',
    {
      events: (events) => ({
        peer: (peer, up) => events.peer(up ? peer : { ...peer, instance: 0 }, up),
      }),
    },
  ],
  ['never emits drain', 'a peer that restarts', { events: () => ({ drain: () => {} }) }],
  [
    'reorders the bulk lane',
    'order of frames',
    {
      endpoint(endpoint) {
        let count = 0;
        return {
          send(to, lane, parts) {
            if (lane === 'votes' || ++count !== 100) return endpoint.send(to, lane, parts);
            setImmediate(() => endpoint.send(to, lane, parts));
            return true;
          },
        };
      },
    },
  ],
  [
    'sends the whole buffer of a part',
    'concatenates',
    {
      endpoint: (endpoint) => ({
        send: (to, lane, parts) =>
          endpoint.send(
            to,
            lane,
            parts.map(({ buffer }) => new Uint8Array(buffer)),
          ),
      }),
    },
  ],
  [
    'closes an endpoint late',
    'stops its events',
    { endpoint: (endpoint) => ({ close: () => void setImmediate(() => endpoint.close()) }) },
  ],
  [
    'has no stable connection object',
    'connectionOf',
    { endpoint: () => ({ connectionOf: () => ({}) }) },
  ],
  [
    'reports an error for a peer that is up',
    'lastError',
    { endpoint: () => ({ lastError: () => 'connection refused' }) },
  ],
];

const clientFaults: Fault<ClientChange>[] = [
  ['ignores pause', 'pause stops delivery', () => ({ pause() {} })],
  ['ignores resume', 'pause stops delivery', () => ({ resume() {} })],
  [
    'pauses only after the next frame',
    'pause stops delivery',
    (connection, events) => ({
      pause: () =>
        queueMicrotask(() => {
          const handlers = events();
          const frame = handlers.frame.bind(handlers);
          handlers.frame = (bytes) => {
            handlers.frame = frame;
            connection.pause();
            frame(bytes);
          };
        }),
    }),
  ],
  [
    'emits drain before a large frame fits',
    'emits drain only',
    (connection, events) => ({
      send(parts) {
        if (connection.send(parts)) return true;
        if (Buffer.concat(parts).length > 64 * 1024) queueMicrotask(() => events().drain());
        return false;
      },
    }),
  ],
];

function defineTests<Change>(
  kind: string,
  suite: (change?: Change) => BoundCase[],
  faults: Fault<Change>[],
): void {
  test.each(faults)(`fails a ${kind} that %s`, async (_, failingCase, change) => {
    // Some cases fail by reaching a deadline, so advance the time by 100 ms at each reading.
    let nowMs = performance.now();
    vi.spyOn(performance, 'now').mockImplementation(() => (nowMs += 100));
    const testCase = suite(change).find(({ name }) => name.includes(failingCase));
    assert(testCase !== undefined);
    await expect(testCase.run()).rejects.toMatchObject({ code: 'ERR_ASSERTION' });
    // The fault must be the cause of the failure, and not the fast clock.
    await suite()
      .find(({ name }) => name === testCase.name)
      ?.run();
  });
}

defineTests('log store', logSuite, logFaults);
defineTests('snapshot store', snapshotSuite, snapshotFaults);
defineTests('transport', transportSuite, transportFaults);
defineTests('client transport', clientSuite, clientFaults);
