/** Checks that generated commands have the same outcome on replicas in different situations. */
import { createHash } from 'node:crypto';
import { Readable } from 'node:stream';
import { Database, parseStateCommand } from '@rsl/fixtures/server/database.ts';
import { expect, test } from 'vitest';
import { BundleWriter } from '../../../src/bundle/bundle-writer.ts';
import { CommandGenerator } from '../../differential/command-generator.ts';
import { generatedCommands } from '../../differential/comparable.ts';
import { allKeys, createKeys, sortWeights } from '../../differential/fixtures.ts';
import { useReference } from '../../differential/reference.ts';
import { formatWords } from '../../differential/trial.ts';
import type { Words } from '../../differential/typed-client.ts';

const reference = useReference();

function digestOf(chunks: Iterable<Uint8Array>): string {
  const hash = createHash('sha1');
  for (const chunk of chunks) hash.update(chunk);
  return hash.digest('hex');
}

test('reloading, an open save and unwanted replies change neither replies nor state', async () => {
  const generator = new CommandGenerator(reference.grammar, 'replicas');
  const all = [new Database(), new Database(), new Database(), new Database()] as const;
  const [plain, reloaded, saving, silent] = all;
  silent.replica.wantsResults = false;
  const run = (words: Words): void => {
    const bundle = new BundleWriter(generator.pick([2, 3] as const), 0);
    bundle.add(...parseStateCommand(words));
    const [expected, ...others] = all.map(({ replica }) =>
      Buffer.from(replica.executeNow(bundle.bytes)).toString('latin1'),
    );
    expect(others, formatWords(words)).toEqual([expected, expected, '']);
    expect(expected, formatWords(words)).not.toContain('RSL_COMMAND_EXCEPTION');
  };
  for (let round = 0; round < 100; round++) {
    if (round % 4 === 0) [['del', ...allKeys], ...createKeys(allKeys), ...sortWeights].forEach(run);
    await reloaded.machine.load(Readable.from(reloaded.machine.save(1)));
    const before = digestOf(plain.machine.save(1));
    const openSave = saving.machine.save(1)[Symbol.iterator]();
    const firstChunk = Buffer.from(openSave.next().value);
    for (let i = 0; i < 40; i++) run(generator.any(generator.pick(generatedCommands).name));
    const elapsedMs = generator.pick([1, 100, 4e6, 4e9]);
    for (const database of all) database.advanceTime(elapsedMs);
    expect(digestOf([firstChunk, ...{ [Symbol.iterator]: () => openSave }])).toBe(before);
    const digests = all.map(
      ({ machine }) => `${digestOf(machine.save(1))} ${machine.keyspace.usedBytes}`,
    );
    expect(digests, `round ${round}`).toEqual(all.map(() => digests[0]));
  }
});
