/** A `save()` written as a generator, as in the README, must capture the state of its own slot. */
import type { Batch, BatchResults, StateMachine } from '@rsl/core';
import { ImageStream } from '@rsl/core/internal';
import { SnapshotMap } from '@rsl/machine';
import { stateMachineCases } from '@rsl/testing';
import { describe, expect, test } from 'vitest';
import { StandaloneMachine } from '../../core/test/standalone-machine.ts';
import { imageLayout } from '../src/image-layout.ts';
import { inspectSnapshots } from '../src/inspect/index.ts';
import { writeSnapshot } from '../src/offline/write-snapshot.ts';
import { membershipOf } from './offline/decided-log.ts';
import { createTempDirectory } from './store-fixture.ts';

type Counts = SnapshotMap<string, number>;
type Save = (counts: Counts) => ReturnType<StateMachine['save']>;

/** Counts how often each command was executed, which reveals a command that is applied twice. */
function createCounter(save: Save, counts: Counts = new SnapshotMap()): StateMachine {
  return {
    execute(batch: Batch, results: BatchResults) {
      for (let i = 0; i < batch.count; i += 1) {
        const name = Buffer.from(batch.bytes.subarray(batch.start(i), batch.end(i))).toString();
        counts.set(name, (counts.get(name) ?? 0) + 1);
        results.push(new Uint8Array(0));
      }
    },
    save: () => save(counts),
    async load(chunks) {
      let text = '';
      for await (const chunk of chunks) text += Buffer.from(chunk).toString();
      counts.clear();
      for (const [, name = '', count] of text.matchAll(/(\S+) (\d+)\n/g)) {
        counts.set(name, Number(count));
      }
    },
  };
}

function* lines(counts: Counts): Generator<Uint8Array> {
  for (const [name, count] of counts.freeze()) yield Buffer.from(`${name} ${count}\n`);
}

async function* asyncLines(counts: Counts): AsyncGenerator<Uint8Array> {
  yield* lines(counts);
}

describe.each([
  ['a generator', lines],
  ['an async generator', asyncLines],
])('save() as %s', (_, save) => {
  test('excludes commands that execute before the first chunk is read', async () => {
    const source = new StandaloneMachine(createCounter(save));
    source.execute('alice');
    const image = source.state.save();
    source.execute('alice');

    const restored: Counts = new SnapshotMap();
    await new StandaloneMachine(createCounter(save, restored)).state.load(1, image);
    expect([...restored]).toEqual([['alice', 1]]);
  });

  test.each(stateMachineCases)('passes the conformance case: $name', (testCase) => {
    const commands = ['a', 'b', 'a', 'c', 'a', 'b'].map((name) => Buffer.from(name));
    const open = () => ({ machine: createCounter(save), commands });
    return testCase.run(open);
  });
});

test('the conformance suite detects a freeze that follows an await', async () => {
  async function* freezeAfterAwait(counts: Counts): AsyncGenerator<Uint8Array> {
    await Promise.resolve();
    yield* lines(counts);
  }
  const open = () => ({
    machine: createCounter(freezeAfterAwait),
    commands: [Buffer.from('a'), Buffer.from('b')],
  });
  const frozenView = stateMachineCases.find(({ name }) => name.includes('frozen view'));
  await expect(frozenView?.run(open)).rejects.toThrow(/deep-equal/);
});

/** Starts a save as a replica does. `ImageStream` must be from the same build as `SnapshotMap`. */
const startSave = (save: Save, counts: Counts) => new ImageStream(new Uint8Array(0), save(counts));

describe('a map that is frozen after the first chunk', () => {
  function* headerFirst(counts: Counts): Generator<Uint8Array> {
    yield Buffer.from('version-1\n');
    yield* lines(counts);
  }

  function saveTo(directory: string, duringSave: (counts: Counts) => void) {
    const counts: Counts = new SnapshotMap();
    counts.set('alice', 1);
    const descriptor = {
      slot: 1,
      membership: membershipOf('feedfacefeedface'),
      layout: imageLayout,
    };
    const image = () => {
      const saved = startSave(headerFirst, counts);
      queueMicrotask(() => duringSave(counts));
      return saved;
    };
    return writeSnapshot({ directory, group: 'tested', descriptor, image });
  }

  test('fails the save if the map has changed, and leaves no snapshot', async () => {
    const directory = createTempDirectory();
    await expect(saveTo(directory, (counts) => counts.set('alice', 2))).rejects.toThrow(
      /Freeze every map before save\(\) yields its first chunk/,
    );
    expect((await inspectSnapshots(directory)).snapshots).toEqual([]);
  });

  test('is saved if it has not changed', async () => {
    const { meta } = await saveTo(createTempDirectory(), () => {});
    expect(meta.slot).toBe(1);
  });
});

test('a save that iterates a map without freezing it fails once the map changes', async () => {
  function* unfrozen(counts: Counts): Generator<Uint8Array> {
    for (const [name, count] of counts) yield Buffer.from(`${name} ${count}\n`);
  }
  const counts: Counts = new SnapshotMap();
  counts.set('alice', 1);
  const image = startSave(unfrozen, counts);
  counts.set('bob', 1);
  await image.next();
  await expect(image.next()).rejects.toThrow(/Freeze/);
});
