/**
 * Sends generated commands to this server and to Redis, and compares the replies, the resulting
 * data and the keyspace events. `-t 'hash:'` selects a family, and `-t ' hset '` a command.
 */
import { expect, test } from 'vitest';
import { CommandGenerator } from '../differential/command-generator.ts';
import {
  generatedCommands,
  hasToken,
  isBlocking,
  isComparable,
  isLexRange,
  isRandom,
  isScan,
  mayCreateExpiredKey,
} from '../differential/comparable.ts';
import { allKeys } from '../differential/fixtures.ts';
import { tokensOf, useReference } from '../differential/reference.ts';
import { compare, type Comparison, type Trial } from '../differential/trial.ts';
import { hasType, type Words } from '../differential/typed-client.ts';

const reference = useReference();
/** Multiplies the number of trials, for a longer search. */
const rounds = Number(process.env['DIFFERENTIAL_ROUNDS'] ?? 1);
/** MOVE needs a second database. */
const alwaysFails = ['move'];

async function check(version: number, trials: readonly Trial[]): Promise<Comparison['expected']> {
  const { differences, expected } = await compare(reference.port, version, trials);
  const shortest = differences.toSorted((a, b) => a.length - b.length).slice(0, 4);
  if (shortest.length > 0) expect.fail(`${differences.length} differences\n${shortest.join('\n')}`);
  return expected;
}

/** Compares the commands in a transaction, where none blocks. Returns those that found an item. */
async function withoutBlocked(version: number, commands: readonly Words[]): Promise<Words[]> {
  const results = await check(
    version,
    commands.map((words) => [['multi'], words, ['exec']]),
  );
  return commands.filter((_, i) => !hasType(results[i]?.[3]?.[1], '_'));
}

for (const { name, group } of generatedCommands) {
  test(`${group}: ${name} behaves as in Redis`, async () => {
    const generator = new CommandGenerator(reference.grammar, name);
    const args = generator.docsOf(name).arguments ?? [];
    const tokens = tokensOf(args);
    const length = 10 + 15 * (args.length + tokens.length);
    for (const version of [2, 3]) {
      const succeeded: Words[] = [];
      for (let round = 0; round < rounds; round++) {
        let commands = Array.from({ length }, () => generator.any(name)).filter(isComparable);
        if (isBlocking(name)) commands = await withoutBlocked(version, commands);
        const results = await check(
          version,
          commands.map((words) => [words]),
        );
        succeeded.push(...commands.filter((_, i) => !hasType(results[i]?.[0]?.[1], '-')));
      }
      expect(succeeded.length === 0, 'never succeeded').toBe(alwaysFails.includes(name));
      const untested = tokens.filter((token) => !succeeded.some((words) => hasToken(words, token)));
      expect(untested, 'options that never succeeded').toEqual([]);
    }
  });
}

test('a bad value in any argument of any command gets the same reply as in Redis', async () => {
  const generator = new CommandGenerator(reference.grammar, 'bad values');
  const names = generatedCommands.map(({ name }) => name);
  for (const name of names.filter((one) => !isScan(one) && !isRandom(one))) {
    const commands = Array.from({ length: rounds }, () => generator.wellFormed(name)).flatMap(
      (words) =>
        [...words.keys()]
          .slice(name.split('|').length)
          .flatMap((i) => ['0', '-1', 'x', '9223372036854775807'].map((bad) => words.with(i, bad))),
    );
    const wrap = (words: Words): Trial =>
      isBlocking(name) ? [['multi'], words, ['exec']] : [words];
    await check(2, commands.filter(isComparable).map(wrap));
  }
});

/** Whether the outcome is specified whatever the earlier commands have left in the keys. */
function fitsInSequence(words: Words): boolean {
  const [name = ''] = words;
  const mayBlock = name.startsWith('x') ? hasToken(words, 'BLOCK') : isBlocking(name);
  if (isRandom(name) || isScan(name) || mayBlock || isLexRange(words)) return false;
  if (/^p?expire$/.test(name) && words.length > 3) return false;
  return !name.startsWith('sort') && !mayCreateExpiredKey(words) && isComparable(words);
}

test.for([2, 3])('sequences and transactions behave as in Redis in RESP%i', async (version) => {
  const generator = new CommandGenerator(reference.grammar, `sequences ${version}`);
  const control = ['multi', 'multi', 'exec', 'exec', 'discard', 'watch', 'watch', 'unwatch'];
  const generateTrial = (): Trial => {
    const { group } = generator.pick(generatedCommands);
    const family = generatedCommands.filter((command) => command.group === group);
    const commands = Array.from({ length: 40 }, () => {
      const kind = generator.below(8);
      if (kind > 1) return generator.wellFormed(generator.pick(family).name);
      return generator.any(
        kind === 0 ? generator.pick(control) : generator.pick(generatedCommands).name,
      );
    }).filter(fitsInSequence);
    const watched = commands.flat().filter((word) => allKeys.includes(word));
    return [['watch', watched[0] ?? 'missing'], ...commands, ['exec'], ['unwatch']];
  };
  for (let round = 0; round < rounds; round++) {
    expect(await check(version, Array.from({ length: 60 }, generateTrial))).toHaveLength(60);
  }
});

test('long sequences of stream commands behave as in Redis', async () => {
  const generator = new CommandGenerator(reference.grammar, 'streams');
  const family = generatedCommands.filter(({ group }) => group === 'stream');
  const generateTrial = (): Trial => {
    const key = generator.pick(['stream', 'stream', 'stream-ttl', 'stream-large']);
    return Array.from({ length: 80 }, () => generator.wellFormed(generator.pick(family).name))
      .map((words) => words.map((word) => (allKeys.includes(word) ? key : word)))
      .filter(fitsInSequence);
  };
  for (let round = 0; round < rounds; round++) {
    const trials = Array.from({ length: 60 }, generateTrial);
    expect(await check(2 + (round % 2), trials)).toHaveLength(60);
  }
});

test('approximate trimming removes the same entries as in Redis, at any size', async () => {
  const generator = new CommandGenerator(reference.grammar, 'trimming');
  const numbers = ['0', '127', '128', '-1', '4096', '-40000', '9000000', '3000000000', '007'];
  const generateTrial = (lengthMax: number): Trial => {
    let ms = 1;
    const text = (): string =>
      generator.pick([generator.pick(numbers), 'x'.repeat(generator.below(lengthMax))]);
    const additions = Array.from({ length: 300 }, () => {
      ms += generator.pick([0, 0, 1, 200, 70_000]);
      const fields = generator.pick([['event'], ['event'], ['event', 'job'], ['7', 'a', 'b']]);
      return ['xadd', 'missing', `${ms}-*`, ...fields.flatMap((field) => [field, text()])];
    });
    const trims = additions.map((_, i) => ['xtrim', 'missing', 'MAXLEN', '~', `${299 - i}`]);
    return [...additions, ...trims];
  };
  expect(await check(2, [1, 20, 70, 200, 1_000, 6_000].map(generateTrial))).toHaveLength(6);
});
