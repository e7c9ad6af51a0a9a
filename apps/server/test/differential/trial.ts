/** Runs trials on both servers. A trial creates keys, runs commands, and reads the keys back. */
import { findCommand } from '@rsl/fixtures/server/database.ts';
import { ServerUnderTest } from '../server-under-test.ts';
import { describeChoice, isRandom, isSameTime, isScan, normalize } from './comparable.ts';
import { allKeys, createKeys, dumpedList, scripts, sortWeights } from './fixtures.ts';
import {
  formatFrame,
  type Frame,
  hasType,
  itemsOf,
  TypedClient,
  type Words,
} from './typed-client.ts';

export type Trial = readonly Words[];

/** A command and its normalized reply. */
export type Observation = readonly [words: Words, reply: Frame];

export interface Comparison {
  /** What Redis replied in each trial. The commands of a transaction follow its EXEC. */
  readonly expected: readonly (readonly Observation[])[];
  readonly differences: readonly string[];
}

/** Separates the keyspace events of the trials. */
const marker = ['publish', '__keyevent-marker', 'end'];

const readers = {
  string: (key: string): Words => ['get', key],
  list: (key: string): Words => ['lrange', key, '0', '-1'],
  hash: (key: string): Words => ['hgetall', key],
  set: (key: string): Words => ['smembers', key],
  zset: (key: string): Words => ['zrange', key, '0', '-1', 'WITHSCORES'],
  stream: (key: string): Words => ['xinfo', 'stream', key, 'FULL', 'COUNT', '0'],
};

function plan(trial: Trial): { readonly before: Words[]; readonly after: Words[] } {
  const names = trial.map(([name]) => name).join(' ');
  const [name = '', first = ''] = trial[0] ?? [];
  const args = trial.flatMap((words) => words.slice(1));
  const keys = /^(keys|scan|randomkey|dbsize|flush\w+)$/.test(names)
    ? ['text', 'list', 'set-ttl', 'hash', 'lex', 'stream']
    : allKeys.filter((key) => args.includes(key));
  const before = [['flushall'], ...createKeys(keys)];
  if (/sort/.test(names)) before.push(...sortWeights);
  if (/eval|script/.test(names)) {
    before.push(['script', 'flush'], ...scripts.map((script) => ['script', 'load', script]));
  }
  const after: Words[] = [];
  if (name === 'randomkey') after.push(['keys', '*']);
  else if (isRandom(name)) {
    after.push(
      readers[name.startsWith('h') ? 'hash' : name.startsWith('z') ? 'zset' : 'set'](first),
    );
  } else if (trial.length > 1 || !findCommand(name)?.flags.includes('readonly')) {
    after.push(...keys.flatMap((key) => Object.values(readers).map((read) => read(key))));
  }
  after.push(['dbsize'], ...keys.map((key) => ['pttl', key]), marker);
  return { before, after };
}

/** Follows the cursor to the end, and returns all items. */
async function finishScan(client: TypedClient, words: Words, firstReply: Frame): Promise<Frame> {
  const items: Frame[] = [];
  for (let reply = firstReply; ;) {
    const [cursor, page] = itemsOf(reply);
    if (typeof reply === 'string' || typeof cursor !== 'string' || typeof page !== 'object')
      return reply;
    items.push(...page.items);
    if (cursor === '$0') return { type: reply.type + page.type, items };
    reply = await client.call(...words.with(words[0] === 'scan' ? 1 : 2, cursor.slice(1)));
  }
}

function toObservations(commands: readonly Words[], replies: readonly Frame[]): Observation[] {
  let queued: Words[] = [];
  return commands.flatMap((words, i): Observation[] => {
    const [name = ''] = words;
    const reply = replies[i] as Frame;
    if (isRandom(name)) return [[words, describeChoice(words, reply, replies[i + 1] as Frame)]];
    if (commands[i - 1]?.[0] === 'spop') return [];
    if (name === 'multi' && !hasType(reply, '-')) queued = [];
    if (reply === '+QUEUED') queued.push(words);
    if (name !== 'exec' || typeof reply === 'string') return [[words, normalize(name, reply)]];
    return [[words, reply.type + reply.items.length], ...toObservations(queued, reply.items)];
  });
}

async function readEvents(subscriber: TypedClient): Promise<Observation> {
  const items: Frame[] = [];
  for (;;) {
    const event = itemsOf(await subscriber.next())
      .slice(2)
      .map(formatFrame)
      .join(' ');
    if (event.includes('-marker')) return [['keyspace events'], { type: '', items }];
    items.push(event.replace('$__keyevent@0__:', ''));
  }
}

async function observe(
  port: number,
  version: number,
  trials: readonly Trial[],
): Promise<Observation[][]> {
  const client = await TypedClient.connect(port, version);
  const subscriber = await TypedClient.connect(port, version);
  try {
    await client.pipeline([['flushall'], ...createKeys(['list'])]);
    const payload = formatFrame(await client.call('dump', 'list')).slice(1);
    const withPayload = (words: Words): Words =>
      words[0] === 'restore' && words[3] === dumpedList ? words.with(3, payload) : words;
    await client.call('config', 'set', 'notify-keyspace-events', 'EAn');
    await subscriber.call('psubscribe', '__keyevent*');
    const plans = trials.map((trial) => ({ trial, ...plan(trial) }));
    const isScanning = isScan(trials[0]?.[0]?.[0] ?? '');
    if (!isScanning)
      client.send(plans.flatMap((p) => [...p.before, ...p.trial.map(withPayload), ...p.after]));
    const results: Observation[][] = [];
    for (const { before, trial, after } of plans) {
      const commands = [...trial, ...after];
      if (isScanning) client.send([...before, ...commands]);
      const replies = (await client.take(before.length + commands.length)).slice(before.length);
      if (isScanning) replies[0] = await finishScan(client, trial[0] as Words, replies[0] as Frame);
      results.push([...toObservations(commands, replies), await readEvents(subscriber)]);
    }
    return results;
  } finally {
    client.close();
    subscriber.close();
  }
}

export const formatWords = (words: Words): string =>
  words.map((word) => (/^[!-~]+$/.test(word) ? word : JSON.stringify(word))).join(' ');

/** Returns the first difference of each trial. */
export async function compare(
  redisPort: number,
  version: number,
  trials: readonly Trial[],
): Promise<Comparison> {
  const server = await ServerUnderTest.start();
  const startMs = Date.now();
  server.replica.advanceTime(startMs - server.replica.timeMs);
  let expected, actual;
  try {
    [expected, actual] = await Promise.all([
      observe(redisPort, version, trials),
      observe(server.port, version, trials),
    ]);
  } finally {
    await server.close();
  }
  const elapsedMs = Date.now() - startMs + 1;
  const differences = trials.flatMap((trial, t) => {
    for (const [i, [words, theirs]] of (expected[t] ?? []).entries()) {
      const ours = actual[t]?.[i]?.[1] ?? 'nothing';
      const [a, b] = [formatFrame(theirs), formatFrame(ours)];
      if (a === b || isSameTime(words[0] ?? '', theirs, ours, elapsedMs)) continue;
      const history = [...new Set([...trial.slice(0, i), words])].map(formatWords).join('; ');
      const start = Math.max(0, a.split('').findIndex((char, at) => char !== b[at]) - 100);
      const excerpt = (text: string): string => JSON.stringify(text.slice(start, start + 200));
      return `RESP${version} ${history}\n  Redis: ${excerpt(a)}\n  here:  ${excerpt(b)}`;
    }
    return [];
  });
  return { expected, differences };
}
