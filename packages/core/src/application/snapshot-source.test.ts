/** Tests restoring a state machine from a snapshot and the log. */
import { type StandaloneLog, StandaloneMachine } from '@rsl/fixtures/core/standalone-machine.ts';
import { expect, test } from 'vitest';
import { DigestMachine } from '@rsl/testing';
import type { Slot } from '../paxos/slot.ts';
import type { Batch, BatchResults } from '../ports/state-machine.ts';
import type { SnapshotSource } from './restore.ts';
import { openPosition } from './stored-state.ts';
import type { OpenedPosition } from './stored-state.ts';

async function* streamOf(chunks: readonly Uint8Array[]): AsyncGenerator<Uint8Array> {
  yield* chunks;
}

/** Executes `slots` slots, and saves an image after slot `imageSlot`. */
async function history(slots: number, imageSlot: Slot) {
  const machine = new DigestMachine();
  const standalone = new StandaloneMachine(machine);
  const image: Uint8Array[] = [];
  for (let slot = 1; slot <= slots; slot += 1) {
    standalone.execute(`command ${slot}`);
    if (slot !== imageSlot) continue;
    for await (const chunk of standalone.state.save()) image.push(chunk);
  }
  return { machine, log: standalone.log, image };
}

/** Records the slots that it executes. `position` simulates its own durable state. */
class RecordingMachine extends DigestMachine {
  readonly slots: Slot[] = [];
  readonly live: boolean[] = [];
  loads = 0;
  readonly positions: OpenedPosition[] = [];
  readonly #position: OpenedPosition | Slot;

  constructor(position: OpenedPosition | Slot = 0) {
    super(({ slot }) => this.slots.push(slot));
    this.#position = position;
  }

  async open(): Promise<OpenedPosition | Slot> {
    return this.#position;
  }

  override execute(batch: Batch, results: BatchResults): void {
    this.live.push(batch.live);
    this.positions[batch.slot] = { slot: batch.slot, history: batch.history };
    super.execute(batch, results);
  }

  override async load(chunks: AsyncIterable<Uint8Array>): Promise<void> {
    this.loads += 1;
    await super.load(chunks);
  }
}

/** Starts on `log` with an optional snapshot. `notified` lists the slots passed to the source. */
async function startOn(
  log: StandaloneLog,
  snapshot: { readonly slot: Slot; readonly image: readonly Uint8Array[] } | undefined,
  machine = new RecordingMachine(),
  loadResult?: 'awaiting-snapshot',
) {
  const standalone = new StandaloneMachine(machine, log, await openPosition(machine));
  const notified: Slot[] = [];
  const source: SnapshotSource = {
    startAndLoadSnapshot: async () => {
      if (snapshot !== undefined)
        await standalone.state.load(snapshot.slot, streamOf(snapshot.image));
      return loadResult;
    },
    onExecuted: (slot) => notified.push(slot),
  };
  await standalone.start(source);
  return { standalone, machine, notified };
}

test('loads the snapshot and replays only the slots after it', async () => {
  const { log, image, machine: original } = await history(9, 6);
  const { machine, notified } = await startOn(log, { slot: 6, image });
  expect(machine.slots).toEqual([7, 8, 9]);
  expect(notified).toEqual([7, 8, 9]);
  expect(machine.digest).toBe(original.digest);
});

test('replays nothing if the snapshot is ahead of the whole log', async () => {
  const { image, machine: original } = await history(9, 9);
  const { log } = await history(4, 4);
  const { standalone, machine } = await startOn(log, { slot: 9, image });
  expect(machine.slots).toEqual([]);
  expect(machine.digest).toBe(original.digest);
  expect(standalone.state.executedThrough).toBe(9);
});

test('accepts a snapshot that ends just before the first slot of the log', async () => {
  const { log, image, machine: original } = await history(9, 4);
  log.truncate(5);
  const { machine } = await startOn(log, { slot: 4, image });
  expect(machine.digest).toBe(original.digest);
});

test('throws RSL_LOG_TRUNCATED if no snapshot connects to the log (S6)', async () => {
  const { log, image } = await history(9, 4);
  log.truncate(6);
  for (const snapshot of [{ slot: 4, image }, undefined]) {
    await expect(startOn(log, snapshot)).rejects.toMatchObject({ code: 'RSL_LOG_TRUNCATED' });
  }
});

test('executes nothing while it awaits a snapshot', async () => {
  const { log, image, machine: original } = await history(9, 7);
  log.truncate(6);
  for (const appliedThrough of [0, 3]) {
    const machine = new RecordingMachine(appliedThrough);
    const { standalone, notified } = await startOn(
      log.copy(),
      undefined,
      machine,
      'awaiting-snapshot',
    );
    expect([standalone.state.executedThrough, standalone.state.canSave, notified]).toEqual([
      0,
      false,
      [],
    ]);
    await standalone.state.load(7, streamOf(image));
    expect([standalone.state.executedThrough, standalone.state.canSave]).toEqual([7, true]);
    for (const { slot, value } of await log.read(8, 9)) standalone.executeSlot(slot, value);
    expect(machine.digest).toBe(original.digest);
    // Slots executed before the restart are not live, so they have no external effects.
    expect(machine.live).toEqual([false, false]);
    standalone.execute('10');
    expect(machine.live.at(-1)).toBe(true);
  }
});

test('does not wait if the snapshot connects to the log, even if the source says to', async () => {
  const { log, image } = await history(9, 6);
  log.truncate(5);
  const { machine } = await startOn(
    log,
    { slot: 6, image },
    new RecordingMachine(),
    'awaiting-snapshot',
  );
  expect(machine.slots).toEqual([7, 8, 9]);
});

test('replays the whole log if there is no snapshot', async () => {
  const { log, machine: original } = await history(5, 1);
  const { machine } = await startOn(log, undefined);
  expect(machine.slots).toEqual([1, 2, 3, 4, 5]);
  expect(machine.digest).toBe(original.digest);
});

test('uses the newer of the snapshot and the state machine’s own durable state', async () => {
  const { log, image } = await history(9, 6);
  const { positions } = (await startOn(log, undefined)).machine;
  log.truncate(3);
  const older = await startOn(log, { slot: 6, image }, new RecordingMachine(positions[3]));
  expect([older.machine.loads, older.machine.slots]).toEqual([1, [7, 8, 9]]);
  const newer = await startOn(log, { slot: 6, image }, new RecordingMachine(positions[8]));
  expect([newer.machine.loads, newer.machine.slots]).toEqual([0, [9]]);
  // Sessions, replicated time and ballots still come from the snapshot.
  expect(newer.standalone.state.executedThrough).toBe(9);
  expect(newer.standalone.state.timeMs).toBe(older.standalone.state.timeMs);
});

test('cannot save while the state machine is ahead of the executed slots', async () => {
  const { log } = await history(6, 1);
  const { positions } = (await startOn(log, undefined)).machine;
  const standalone = new StandaloneMachine(new RecordingMachine(positions[6]), log, positions[6]);
  const canSave: boolean[] = [];
  await standalone.start({
    startAndLoadSnapshot: async () => {},
    onExecuted: () => canSave.push(standalone.state.canSave),
  });
  expect(canSave).toEqual([false, false, false, false, false, true]);
});

test.each([Number.NaN, -1, 1.5, '3', undefined, { slot: 1, history: 7 }])(
  'rejects the position %j',
  async (position) => {
    const machine = Object.assign(new RecordingMachine(), { open: async () => position });
    const { log } = await history(3, 1);
    await expect(startOn(log, undefined, machine)).rejects.toMatchObject({
      code: 'RSL_INVALID_OPTION',
    });
  },
);

test('the machine’s own durable state does not make up for a truncated log', async () => {
  const { log } = await history(9, 4);
  log.truncate(6);
  const start = startOn(log, undefined, new RecordingMachine(8));
  await expect(start).rejects.toMatchObject({ code: 'RSL_LOG_TRUNCATED' });
});
