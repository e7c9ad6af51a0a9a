/** Tests saving and loading snapshot images. */
import { crc32 } from '@rsl/bytes';
import { StandaloneMachine } from '@rsl/fixtures/core/standalone-machine.ts';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { DigestMachine } from '@rsl/testing';
import type { ResultListener } from '../api/api.ts';
import { sealBatch } from '../codec/batch.ts';
import { initialGroupSettings } from '../codec/group-settings.ts';
import { encodeSubBatch } from '../codec/sub-batch.ts';
import { defaultLimits as limits } from '../limits.ts';
import type { Ballot } from '../paxos/ballot.ts';
import type { StateMachine } from '../ports/state-machine.ts';
import { StateMachineRunner } from './state-machine-runner.ts';
import { ProposalQueue } from '../proposals/proposal-queue.ts';
import { LocalReplicatedState } from './replicated-state.ts';
import { imageChunkBytes } from './image-stream.ts';
import { StoredState } from './stored-state.ts';

const ballot = (round: number): Ballot => ({ configuration: 1, round, proposer: 1 });
const defaultState = { settings: initialGroupSettings, checksums: undefined };

async function collect(chunks: AsyncIterable<Uint8Array>): Promise<Buffer> {
  const parts: Uint8Array[] = [];
  for await (const chunk of chunks) parts.push(chunk);
  return Buffer.concat(parts);
}

async function* inPieces(bytes: Uint8Array, length = 7): AsyncGenerator<Uint8Array> {
  for (let offset = 0; offset < bytes.length; offset += length)
    yield bytes.slice(offset, offset + length);
}

const textOf = (bytes: Uint8Array | undefined): string => new TextDecoder().decode(bytes);

/** Returns a machine that has executed `commands`, one per slot. */
function machineAfter(...commands: string[]): {
  standalone: StandaloneMachine;
  machine: DigestMachine;
} {
  const machine = new DigestMachine();
  const standalone = new StandaloneMachine(machine);
  for (const command of commands) standalone.execute(command);
  return { standalone, machine };
}

const errorOf = async (promise: Promise<unknown>): Promise<{ code?: string } | undefined> =>
  promise.then(
    () => undefined,
    (error: unknown) => error as { code?: string },
  );

describe('a snapshot image', () => {
  test('restores a state that then executes identically', async () => {
    const { standalone, machine } = machineAfter('a', 'b', 'c');
    const image = await collect(standalone.state.save());
    const other = machineAfter();
    await other.standalone.state.load(3, inPieces(image));
    expect(other.standalone.state.executedThrough).toBe(3);
    expect(other.standalone.state.timeMs).toBe(standalone.state.timeMs);
    other.standalone.log.truncate(4);
    for (const { standalone: replica } of [{ standalone }, other]) replica.execute('d');
    expect(other.machine.digest).toBe(machine.digest);
    expect(await collect(other.standalone.state.save())).toEqual(
      await collect(standalone.state.save()),
    );
  });

  test('is unaffected by slots that execute after the save call', async () => {
    const { standalone } = machineAfter('a', 'b');
    const expected = await collect(standalone.state.save());
    const image = standalone.state.save();
    const first = await image.next();
    standalone.execute('c');
    standalone.openSession(1_000);
    const rest = await collect(image);
    expect(Buffer.concat([first.value ?? new Uint8Array(0), rest])).toEqual(expected);
  });

  test('is yielded in bounded pieces, including the empty ones that allow a pause', async () => {
    const saved = [new Uint8Array(3 * imageChunkBytes + 5), new Uint8Array(0), Uint8Array.of(1)];
    const { state } = new StandaloneMachine({ ...plainMachine(), save: () => saved });
    const lengths: number[] = [];
    for await (const piece of state.save()) lengths.push(piece.length);
    expect(Math.max(...lengths)).toBe(imageChunkBytes);
    expect(lengths.slice(-3)).toEqual([5, 0, 1]);
  });

  test('preserves sessions and their retained results (P9)', async () => {
    const { standalone, machine } = machineAfter('a');
    const session = standalone.openSession(60_000);
    const range = { ...session, firstSequence: 1, acknowledged: 0 };
    standalone.executeInSession(range, 'once');
    expect(textOf(standalone.resultOf(session, 1))).toBe('3.0');
    const other = machineAfter();
    await other.standalone.state.load(3, inPieces(await collect(standalone.state.save())));
    expect(textOf(other.standalone.resultOf(session, 1))).toBe('3.0');
    other.standalone.log.truncate(4);
    // Both machines recognize the repeated sequence as a duplicate.
    for (const replica of [standalone, other.standalone]) replica.executeInSession(range, 'once');
    expect(other.machine.digest).toBe(machine.digest);
    expect(await collect(other.standalone.state.save())).toEqual(
      await collect(standalone.state.save()),
    );
  });
});

const plainMachine = (): StateMachine => ({
  execute: (batch, results) => {
    for (let i = 0; i < batch.count; i += 1) results.push(new Uint8Array(0));
  },
  save: () => [],
  load: async () => {},
});

describe('an abandoned save releases the frozen view', () => {
  function setUp() {
    const views = { open: 0 };
    const machine: StateMachine = {
      ...plainMachine(),
      save: () => {
        views.open += 1;
        return (function* () {
          try {
            for (;;) yield new Uint8Array(10);
          } finally {
            views.open -= 1;
          }
        })();
      },
    };
    return { views, state: new StandaloneMachine(machine).state };
  }

  for (const pieces of [0, 1, 2, 5]) {
    test(`after ${pieces} pieces`, async () => {
      const { views, state } = setUp();
      const image = state.save();
      for (let i = 0; i < pieces; i += 1) await image.next();
      expect(views.open).toBe(1);
      await image.return?.();
      expect(views.open).toBe(0);
      expect((await image.next()).done).toBe(true);
    });
  }
});

describe('an invalid image leaves the state unchanged', () => {
  const loadInvalid = async (bytes: Uint8Array, slot = 3): Promise<unknown> => {
    const { standalone, machine } = machineAfter('x');
    const { digest } = machine;
    const error = await errorOf(standalone.state.load(slot, inPieces(bytes)));
    expect([standalone.state.executedThrough, machine.digest, standalone.state.canSave]).toEqual([
      1,
      digest,
      true,
    ]);
    return error?.code;
  };

  test('a wrong slot, an executed slot, an older leader time or a lower ballot', async () => {
    const image = await collect(machineAfter('a', 'b', 'c').standalone.state.save());
    expect(await loadInvalid(image, 4)).toBe('RSL_FRAME_INVALID');
    const early = await collect(machineAfter('a').standalone.state.save());
    expect(await loadInvalid(early, 1)).toBe('RSL_FRAME_INVALID');
    const { standalone } = machineAfter('a', 'b');
    standalone.executeValue(sealBatch(9_999, ballot(3), [], 70));
    expect((await errorOf(standalone.state.load(4, inPieces(image))))?.code).toBe(
      'RSL_FRAME_INVALID',
    );
    const olderTime = await imageWith(4, 69, ballot(9));
    expect((await errorOf(standalone.state.load(4, inPieces(olderTime))))?.code).toBe(
      'RSL_FRAME_INVALID',
    );
    const lowerBallot = await imageWith(4, 99_999, ballot(2));
    expect((await errorOf(standalone.state.load(4, inPieces(lowerBallot))))?.code).toBe(
      'RSL_FRAME_INVALID',
    );
  });

  test('a header truncated at any length', async () => {
    const { standalone } = machineAfter('a', 'b');
    standalone.openSession(60_000);
    const image = await collect(standalone.state.save());
    const header = 8 + image.readUInt32LE(0);
    for (let length = 0; length < header; length += 1) {
      expect(await loadInvalid(image.subarray(0, length))).toBe('RSL_FRAME_INVALID');
    }
  });

  test('a header with any bit flipped', async () => {
    const { standalone } = machineAfter('a', 'b');
    standalone.openSession(60_000);
    const image = await collect(standalone.state.save());
    const bits = 8 * (8 + image.readUInt32LE(0));
    for (let bit = 0; bit < bits; bit += 1) {
      const flipped = Buffer.from(image);
      flipped[bit >> 3] = (flipped[bit >> 3] as number) ^ (1 << (bit & 7));
      expect(await loadInvalid(flipped), `bit ${bit}`).toBe('RSL_FRAME_INVALID');
    }
  });

  test('an intact header that lacks a field is refused as too old', async () => {
    const image = await collect(machineAfter('a', 'b').standalone.state.save());
    const header = image.subarray(8, 8 + 20);
    image.writeUInt32LE(header.length, 0);
    image.writeUInt32LE(crc32(header), 4);
    expect(await loadInvalid(image)).toBe('RSL_INCOMPATIBLE');
  });

  test('random bytes', async () => {
    const check = async (bytes: Uint8Array): Promise<void> => {
      expect(await loadInvalid(bytes)).toBe('RSL_FRAME_INVALID');
    };
    await fc.assert(fc.asyncProperty(fc.uint8Array({ maxLength: 200 }), check));
  });

  test('a read error, which is passed through to the caller', async () => {
    const { standalone } = machineAfter('x');
    const broken = new Error('cannot be read');
    const chunks: AsyncIterable<Uint8Array> = {
      [Symbol.asyncIterator]: () => ({ next: () => Promise.reject(broken) }),
    };
    await expect(standalone.state.load(3, chunks)).rejects.toBe(broken);
    expect(standalone.state.executedThrough).toBe(1);
  });
});

async function imageWith(slot: number, leaderTimeMs: number, highestBatchBallot: Ballot) {
  const machine = new DigestMachine();
  const proposals = new ProposalQueue({ self: 1, runId: 7, limits });
  const runner = new StateMachineRunner(machine, 1, proposals);
  const sessions = new StateMachineRunner(machine, 1, proposals).sessions;
  sessions.advanceTime(leaderTimeMs);
  runner.install(slot, { timeMs: 5, highestBatchBallot, ...defaultState, sessions });
  return collect(new LocalReplicatedState(runner, machine).save());
}

test('loads an image with an earlier replicated time, which a time reset can cause', async () => {
  const { standalone } = machineAfter('a', 'b');
  standalone.executeValue(sealBatch(9_999, ballot(3), [], 70));
  await standalone.state.load(4, inPieces(await imageWith(4, 70, ballot(3))));
  expect(standalone.state.timeMs).toBe(5);
});

test('a machine whose storage was empty at the start refuses an old image later', async () => {
  const machine = new DigestMachine();
  const proposals = new ProposalQueue({ self: 1, runId: 7, limits });
  const stored = new StoredState('g', { slot: 0 });
  const runner = new StateMachineRunner(machine, 1, proposals, { stored });
  const state = new LocalReplicatedState(runner, machine);
  runner.execute(1, sealBatch(1, ballot(1), []), true);
  const image = await collect(state.save());
  runner.execute(2, sealBatch(2, ballot(1), []), true);
  await expect(state.load(1, inPieces(image))).rejects.toThrow('has already executed');
});

test('throws RSL_LOAD_FAILED if the state machine fails to load', async () => {
  const image = await collect(machineAfter('a', 'b', 'c').standalone.state.save());
  const load = async (chunks: AsyncIterable<Uint8Array>): Promise<void> => {
    for await (const chunk of chunks) throw new Error(`cannot parse ${chunk.length} bytes`);
  };
  const { state } = new StandaloneMachine({ ...plainMachine(), load });
  const error = await errorOf(state.load(3, inPieces(image)));
  expect(error).toMatchObject({
    code: 'RSL_LOAD_FAILED',
    message: expect.stringContaining('slot 3:'),
  });
  expect(state.executedThrough).toBe(0);
});

test('a command sent before a load has an unknown outcome and is not resent', async () => {
  // The snapshot may include the command. If the snapshot's higher ballot were taken as proof that
  // it does not, the command would execute twice.
  const proposals = new ProposalQueue({ self: 1, runId: 7, limits });
  const runner = new StateMachineRunner(new DigestMachine(), 1, proposals);
  const outcomes: string[] = [];
  const sink: ResultListener = {
    result: (i) => outcomes.push(`${i} result`),
    error: (i, { code }) => outcomes.push(`${i} ${code}`),
  };
  proposals.add([Uint8Array.of(1)], sink, Infinity);
  proposals.takeSubBatch(ballot(1), 1, 100);
  proposals.add([Uint8Array.of(2)], sink, Infinity);
  const { sessions } = new StateMachineRunner(new DigestMachine(), 1, proposals);
  runner.install(9, { timeMs: 5, highestBatchBallot: ballot(4), ...defaultState, sessions });
  proposals.abandonOlderBallots(runner.highestBatchBallot);
  expect(outcomes).toEqual(['0 RSL_OUTCOME_UNKNOWN']);
  expect(proposals.pending.queuedCount).toBe(1);
});

test('streams of executed slots restart after a loaded snapshot', async () => {
  const { standalone } = machineAfter('a', 'b', 'c');
  const proposals = new ProposalQueue({ self: 1, runId: 7, limits });
  const runner = new StateMachineRunner(new DigestMachine(), 1, proposals);
  const subBatch = encodeSubBatch({ origin: 9, runId: 1, firstSequence: 1 }, [Uint8Array.of(1)]);
  runner.execute(1, sealBatch(1, ballot(1), [subBatch]), true);
  const woken = runner.executedSlots.waitForChange(undefined);
  const image = await collect(standalone.state.save());
  await new LocalReplicatedState(runner, new DigestMachine()).load(3, inPieces(image));
  await woken;
  expect(() => runner.executedSlots.at(2)).toThrowError(
    expect.objectContaining({ code: 'RSL_STREAM_BEHIND' }) as Error,
  );
  expect(runner.executedSlots.firstSlot).toBe(4);
});
