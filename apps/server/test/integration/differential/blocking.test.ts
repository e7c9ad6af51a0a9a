/** Compares with Redis which blocked client gets which item, and what other commands see. */
import { RedisClient } from '@rsl/fixtures/server/redis-client.ts';
import { textOf } from '@rsl/fixtures/server/resp-reader.ts';
import { expect, onTestFinished, test } from 'vitest';
import { ServerUnderTest } from '../../server-under-test.ts';
import { CommandGenerator } from '../../differential/command-generator.ts';
import { useReference } from '../../differential/reference.ts';

const reference = useReference();

/**
 * In a template, each K stands for a random key, and each V for a new value. DEL precedes the STORE
 * commands, because Redis 7.0 wakes nobody if they replace a value of another type.
 */
const waits = `BLPOP K 0; BRPOP K K 0; BLMOVE K K LEFT RIGHT 0; BRPOPLPUSH K K 0; BZPOPMIN K K 0
  BLMPOP 0 2 K K RIGHT COUNT 2; BZPOPMAX K 0; BZMPOP 0 2 K K MIN COUNT 2`.split(/; |\n */);
const others = `RPUSH K V; LPUSH K V V V; ZADD K 1 V; ZADD K 2 V 3 V; LMOVE K K LEFT LEFT; DEL K K
  RENAME K K; COPY K K REPLACE; DEL a, SORT K ALPHA STORE a; DEL b, ZUNIONSTORE b 1 K
  DEL c, ZRANGESTORE c K 0 -1
  LPOP K; ZPOPMIN K; LLEN K; LRANGE K 0 -1; ZCARD K; TYPE K; SET K V; SADD K V; DEL K; FLUSHALL
  MULTI, RPUSH K V, LPOP K, EXEC; MULTI, DEL K, RPUSH K V, DEL K, ZADD K 1 V, EXEC
  MULTI, RPUSH K V, RPUSH K V, BLPOP K 0, EXEC; MULTI, LLEN K, EXEC
  EVAL redis.pcall('rpush',KEYS[1],ARGV[1])return(redis.pcall('llen',KEYS[1])) 1 K V
  EVAL return(redis.pcall('lpop',KEYS[1])) 1 K`.split(/; |\n */);

/**
 * Each I stands for a new ID. Nothing here removes an entry, because XREAD can miss an entry that
 * is removed in the slot that added it. COUNT 1 hides how many commands a slot has.
 */
const streamWaits = `XREAD COUNT 1 BLOCK 0 STREAMS K $; XREADGROUP GROUP g V BLOCK 0 STREAMS K >
  XREADGROUP GROUP g V COUNT 1 BLOCK 0 STREAMS K K > >; XREADGROUP GROUP g V BLOCK 0 STREAMS K 0
  XREADGROUP GROUP h V NOACK BLOCK 0 STREAMS K >`.split(/; |\n */);
const streamOthers = `XADD K I f V; XADD K I f V; XGROUP CREATE K g $ MKSTREAM; XINFO GROUPS K
  XGROUP CREATE a g $ MKSTREAM, XGROUP CREATE b g $ MKSTREAM; XGROUP CREATE K h 0 MKSTREAM
  XGROUP DESTROY K g; XREADGROUP GROUP g V STREAMS K >; XPENDING K g
  MULTI, XADD K I f V, XADD K I f V, EXEC
  MULTI, XADD K I f V, XREADGROUP GROUP g V STREAMS K >, EXEC
  MULTI, XGROUP DESTROY a g, XGROUP CREATE a g 0 MKSTREAM, EXEC`.split(/; |\n */);

/** A step is either one blocking command from a new client, or a pipeline. */
type Step = readonly string[][];

async function transcribe(port: number, steps: readonly Step[]): Promise<string[]> {
  const main = await RedisClient.connect(port);
  await main.call('FLUSHALL');
  const lines: string[] = [];
  const clients: RedisClient[] = [];
  const replies = new Map<number, unknown>();
  const countBlocked = async () =>
    Number(/blocked_clients:(\d+)/.exec(textOf(await main.call('INFO', 'clients')))?.[1]);
  for (const step of steps) {
    const [first = []] = step;
    if (first[0]?.startsWith('B') === true || first.includes('BLOCK')) {
      const index = clients.push(await RedisClient.connect(port)) - 1;
      void clients[index]?.call(...first).then((reply) => replies.set(index, reply));
    } else lines.push(JSON.stringify(await main.pipeline(...step)));
    for (let blocked = -1; blocked + replies.size !== clients.length;)
      blocked = await countBlocked();
    const served = JSON.stringify([...replies].sort(([a], [b]) => a - b));
    lines.push(`${step.map((words) => words.join(' ')).join('; ')} → ${served}`);
  }
  for (const client of clients) client.close();
  while ((await countBlocked()) > 0);
  main.close();
  return lines;
}

test.each([
  ['lists and sorted sets', waits, others],
  ['streams', streamWaits, streamOthers],
])(
  'clients blocked on %s are served in the same order as in Redis',
  async (_, blocking, rest) => {
    const generator = new CommandGenerator(reference.grammar, 'blocking');
    const server = await ServerUnderTest.start();
    onTestFinished(() => server.close());
    let values = 0;
    const expand = (template: string): string[][] =>
      template.split(', ').map((line) =>
        line.split(' ').map((word) => {
          if (word === 'K') return generator.pick(['a', 'b', 'c']);
          if (word === 'I') return `${++values}-0`;
          return word === 'V' ? `v${values++}` : word;
        }),
      );
    const generateStep = (): Step =>
      generator.below(2) === 0
        ? expand(generator.pick(blocking))
        : Array.from({ length: 1 + generator.below(5) }).flatMap(() =>
            expand(generator.pick(rest)),
          );
    for (let trial = 0; trial < 20 * Number(process.env['DIFFERENTIAL_ROUNDS'] ?? 1); trial++) {
      const steps = Array.from({ length: 24 }, generateStep);
      expect(await transcribe(server.port, steps)).toEqual(await transcribe(reference.port, steps));
    }
  },
  120_000,
);
