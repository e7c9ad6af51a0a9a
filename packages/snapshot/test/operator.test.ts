/** Tests the administrative API and the option validation of `snapshots()`. */
import { createHash } from 'node:crypto';
import { StandaloneMachine } from '@rsl/fixtures/core/standalone-machine.ts';
import { DigestMachine, MemorySnapshotDisk, memorySnapshots } from '@rsl/testing';
import { describe, expect, test } from 'vitest';
import { snapshots, type SnapshotsOptions } from '../src/index.ts';
import { membershipOf, TestClock, nextTurn } from './service-fixture.ts';
import { createPortContext } from './store-fixture.ts';

type Options = Omit<SnapshotsOptions, 'store'>;

const createSnapshots = (options: Options = {}) =>
  snapshots({ store: memorySnapshots(new MemorySnapshotDisk()), ...options });

async function setUp(options: Options = {}) {
  const part = createSnapshots(options);
  const standalone = new StandaloneMachine(new DigestMachine());
  const open = async () => {
    const service = await part.openService({
      ...createPortContext(),
      clock: new TestClock(),
    });
    const { group } = membershipOf(1);
    const noop = () => {};
    const context = {
      state: standalone.state,
      group,
      initialState: undefined,
      setInitialState: noop,
      setMembership: noop,
      sendToEngine: noop,
      fail: noop,
      setAlarms: noop,
      divergence: () => undefined,
    };
    await standalone.start({
      startAndLoadSnapshot: (firstSlot) => service.start(context, firstSlot),
      onExecuted: (slot, value) => service.onExecuted(slot, value),
    });
    service.onRequest({ kind: 'membership-changed', fromSlot: 1, membership: membershipOf(1) });
    return service;
  };
  return { standalone, part, open };
}

describe('the administrative API', () => {
  test('works while the replica runs, and rejects with RSL_CLOSED otherwise', async () => {
    const { standalone, part, open } = await setUp();
    await expect(part.saveNow()).rejects.toMatchObject({ code: 'RSL_CLOSED' });
    expect(part.list).toEqual([]);
    const service = await open();
    standalone.execute('a');
    const { meta } = await part.saveNow();
    expect(part.list).toEqual([meta]);
    await service.close();
    await expect(part.saveNow()).rejects.toMatchObject({ code: 'RSL_CLOSED' });
  });

  test('an open snapshot stays readable after it is discarded', async () => {
    const { standalone, part, open } = await setUp({ keep: 1 });
    const service = await open();
    standalone.execute('a');
    const { meta } = await part.saveNow();
    const reader = await part.open(meta);
    standalone.execute('b');
    await part.saveNow();
    await expect(part.open(meta)).rejects.toMatchObject({ code: 'RSL_SNAPSHOT_GONE' });
    const content = await reader.read(0, meta.bytes);
    expect(createHash('sha256').update(content).digest('hex')).toBe(meta.digest);
    await reader.close();
    await service.close();
  });

  test('an aborted save is no longer listed as an operation', async () => {
    const during: unknown[] = [];
    const onProgress = (): void => {
      during.push(...part.operations);
      queueMicrotask(() => part.pauseSaving());
    };
    const { standalone, part, open } = await setUp({ everySlots: 1, onProgress });
    const service = await open();
    standalone.execute('a');
    for (let i = 0; i < 20; i += 1) await nextTurn();
    expect(during[0]).toMatchObject({ kind: 'saving', slot: 1 });
    expect([part.list, part.operations]).toEqual([[], []]);
    await service.close();
  });

  test('nothing is saved automatically while saving is paused', async () => {
    const { standalone, part, open } = await setUp({ everySlots: 1 });
    const service = await open();
    part.pauseSaving();
    standalone.execute('a');
    for (let i = 0; i < 20; i += 1) await nextTurn();
    expect(part.list).toEqual([]);
    part.resumeSaving();
    for (let i = 0; i < 20; i += 1) await nextTurn();
    expect(part.list.map(({ slot }) => slot)).toEqual([1]);
    await service.close();
  });
});

describe('options', () => {
  const invalidOptions: readonly Partial<Record<string, unknown>>[] = [
    { everySlots: -1 },
    { everyBytes: 1.5 },
    { everyMs: Number.NaN },
    { keep: 0 },
    { keep: 65 },
    { saveRetryMs: 0 },
    { readersMax: '3' },
    { followersOnly: 1 },
    { onProgress: {} },
    { everySlot: 5 },
    { constructor: 5 },
  ];

  for (const options of invalidOptions) {
    test(`rejects ${JSON.stringify(options)}`, () => {
      expect(() => createSnapshots(options)).toThrowError(
        expect.objectContaining({ code: 'RSL_INVALID_OPTION' }) as Error,
      );
    });
  }

  test('treats undefined as omitted', () => {
    const options = { keep: undefined } as unknown as Options;
    expect(() => createSnapshots(options)).not.toThrow();
  });
});
