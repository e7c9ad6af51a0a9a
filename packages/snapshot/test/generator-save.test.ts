/** A `save()` written as a generator, as in the README, must capture the state of its own slot. */
import type { Batch, BatchResults, StateMachine } from '@rsl/core';
import { StandaloneMachine } from '@rsl/fixtures/core/standalone-machine.ts';
import { stateMachineCases } from '@rsl/testing';
import { describe, expect, test } from 'vitest';

type Counts = Map<string, number>;
type Save = (counts: Counts) => ReturnType<StateMachine['save']>;

/** Counts how often each command was executed, which reveals a command that is applied twice. */
function createCounter(save: Save, counts: Counts = new Map()): StateMachine {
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
  for (const [name, count] of new Map(counts)) yield Buffer.from(`${name} ${count}\n`);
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

    const restored: Counts = new Map();
    await new StandaloneMachine(createCounter(save, restored)).state.load(1, image);
    expect([...restored]).toEqual([['alice', 1]]);
  });

  test.each(stateMachineCases)('passes the conformance case: $name', (testCase) => {
    const commands = ['a', 'b', 'a', 'c', 'a', 'b'].map((name) => Buffer.from(name));
    const open = () => ({ machine: createCounter(save), commands });
    return testCase.run(open);
  });
});

test('the conformance suite detects a copy that follows an await', async () => {
  async function* copyAfterAwait(counts: Counts): AsyncGenerator<Uint8Array> {
    await Promise.resolve();
    yield* lines(counts);
  }
  const open = () => ({
    machine: createCounter(copyAfterAwait),
    commands: [Buffer.from('a'), Buffer.from('b')],
  });
  const frozenView = stateMachineCases.find(({ name }) => name.includes('frozen view'));
  await expect(frozenView?.run(open)).rejects.toThrow(/deep-equal/);
});
