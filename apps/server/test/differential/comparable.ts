/** Defines which commands can be compared, and removes what Redis leaves unspecified. */
import { allCommands } from '../../src/server-commands/command-table.ts';
import { allKeys } from './fixtures.ts';
import { formatFrame, type Frame, itemsOf, scalarsOf, type Words } from './typed-client.ts';

/** The subcommands that are generated. */
const subcommands: Readonly<Record<string, Words>> = {
  script: ['script|load', 'script|exists', 'script|flush'],
  object: ['object|encoding', 'object|idletime', 'object|refcount'],
  memory: ['memory|usage'],
  pubsub: ['pubsub|channels', 'pubsub|numsub', 'pubsub|shardchannels', 'pubsub|shardnumsub'],
  xgroup: ['create', 'createconsumer', 'delconsumer', 'destroy', 'setid'].map((n) => `xgroup|${n}`),
  xinfo: ['xinfo|consumers', 'xinfo|groups', 'xinfo|stream'],
};

/** The commands that run in the state machine, and that Redis has too. */
export const generatedCommands = allCommands.all
  .filter((command) => 'id' in command && !command.name.startsWith('rsl.'))
  // Random words are not Lua, so scripts.test.ts compares these commands.
  .filter(({ group, name }) => group !== 'scripting' && name !== 'time')
  .flatMap(({ name, group }) => (subcommands[name] ?? [name]).map((n) => ({ name: n, group })));

export const isBlocking = (name: string): boolean => /^(b[lrz]|xread)/.test(name);
export const isScan = (name: string): boolean => /^[hsz]?scan$/.test(name);
export const isRandom = (name: string): boolean => /rand|^spop$/.test(name);
export const hasToken = (words: Words, token: string): boolean =>
  words.some((word) => word.toUpperCase() === token);
export const isLexRange = (words: Words): boolean =>
  /lex/.test(words[0] ?? '') || hasToken(words, 'BYLEX');

/** Redis removes a key that SET creates as expired at any time up to the next access. */
export const mayCreateExpiredKey = (words: Words): boolean =>
  words[0] === 'set' && (hasToken(words, 'EXAT') || hasToken(words, 'PXAT'));

/** Returns false if two correct servers could disagree on the outcome of the command. */
export function isComparable(words: Words): boolean {
  const [name = '', key = ''] = words;
  // The key could expire during the test.
  const isShort = (word = ''): boolean => /^[1-9]\d{0,5}$/.test(word);
  if (/^p?(expire|setex|restore)$/.test(name) && isShort(words[2])) return false;
  if (words.some((word, i) => /^[ep]x$/i.test(word) && isShort(words[i + 1]))) return false;
  // An entry could become idle during the test.
  if (/^x(auto)?claim$/.test(name) && isShort(words[4])) return false;
  if (name === 'xpending' && hasToken(words, 'IDLE') && isShort(words[4])) return false;
  if (mayCreateExpiredKey(words) && !allKeys.includes(key)) return false;
  // This server reduces an expiry time that is so far away.
  if (/^(restore|pexpireat)$/.test(name) && words[2] === '9223372036854775807') return false;
  // Both servers refuse a timeout that overflows a double, but with different errors.
  if (isBlocking(name) && words.includes('1e400')) return false;
  // Redis would create a string that is longer than this server allows.
  if (/^(setbit|bitfield)$/.test(name) && words.some((word) => /^#?\d{8,10}$/.test(word)))
    return false;
  // A range of members is defined only if all scores are equal.
  if (isLexRange(words)) return !words.some((word) => word.startsWith('zset'));
  // A cursor other than 0 has a meaning only to the server that returned it.
  if (isScan(name)) return !/^[+-]?0*[1-9]\d*$/.test(words[name === 'scan' ? 1 : 2] ?? '');
  // A set has no order of its own, and neither have items with equal ALPHA weights.
  if (name.startsWith('sort') && hasToken(words, 'BY')) {
    return hasToken(words, 'ALPHA') ? key.endsWith('-one') : !key.startsWith('set');
  }
  return true;
}

const unordered = /^(keys|hkeys|hvals|smembers|sinter|sunion|sdiff|s?scan)$/;
const unorderedPairs = /^(hgetall|[hz]scan)$/;

function chunk(scalars: Words, size: number): string[] {
  const chunks: string[] = [];
  for (let i = 0; i < scalars.length; i += size) chunks.push(scalars.slice(i, i + size).join('='));
  return chunks;
}

/** Keeps only the RESP types. */
const shapeOf = (frame: Frame): Frame =>
  typeof frame === 'string'
    ? frame.replace(/^([$,:=]).*/s, '$1')
    : { type: frame.type, items: frame.items.map(shapeOf) };

/** Whether Redis keeps the sign of a zero score depends on its encoding of the sorted set. */
const withoutNegativeZero = (frame: Frame): Frame =>
  typeof frame === 'string'
    ? frame.replace(/(?<=^[$,])-0$/, '0')
    : { type: frame.type, items: frame.items.map(withoutNegativeZero) };

/** Removes what depends on the clock from the reply to a stream command. */
function withoutStreamTimes(name: string, frame: Frame): Frame {
  if (typeof frame === 'string') return frame.replace(/^([$:])\d{13}(-\d+)?$/, '$1now');
  const items = frame.items.map((item, i) => {
    const label = frame.items[i - 1];
    if (label === '$radix-tree-nodes' || label === '$radix-tree-keys') return shapeOf(item);
    const isIdleTime = label === '$idle' || (name === 'xpending' && i === 2);
    const isRecent = isIdleTime && /^:\d{1,12}$/.test(formatFrame(item));
    if (!isRecent) return withoutStreamTimes(name, item);
    return `${Math.floor(Number(formatFrame(item).slice(1)) / 1e6)} million ms`;
  });
  return { type: frame.type, items };
}

/** Sorts an unordered reply, and keeps only the types of one that depends on the server. */
export function normalize(name: string, frame: Frame): Frame {
  if (/^(time|dump|object|memory)$/.test(name)) return shapeOf(frame);
  if (name.startsWith('x')) return withoutStreamTimes(name, frame);
  if (/^b?z/.test(name)) frame = withoutNegativeZero(frame);
  if (typeof frame === 'string') return frame;
  if (!unordered.test(name) && !unorderedPairs.test(name)) return frame;
  const items = chunk(frame.items.map(formatFrame), unordered.test(name) ? 1 : 2).sort();
  return { type: frame.type, items: isScan(name) ? [...new Set(items)] : items };
}

/**
 * Returns what must hold for any random choice: the types and the size of the reply, that its items
 * come from the collection, and that they repeat only for a negative count. `contents` is the
 * collection after the command.
 */
export function describeChoice(words: Words, reply: Frame, contents: Frame): Frame {
  const [name = '', , count = ''] = words;
  if (typeof reply === 'string' && !reply.startsWith('$')) return reply;
  const chosen = chunk(scalarsOf(reply), words.length === 4 ? 2 : 1);
  const stored = itemsOf(contents).flatMap(scalarsOf);
  if (name === 'spop')
    return { type: '', items: [shapeOf(reply), ...chosen.concat(stored).sort()] };
  const step = /^[hz]/.test(name) ? 2 : 1;
  const allowed = words.length === 4 ? chunk(stored, 2) : stored.filter((_, i) => i % step === 0);
  const repeats = count.startsWith('-') ? 0 : chosen.length - new Set(chosen).size;
  const foreign = chosen.filter((item) => !allowed.includes(item));
  return { type: '', items: [shapeOf(reply), `${repeats} repeats`, ...foreign] };
}

/** Whether two replies are times that differ by no more than the duration of the test. */
export function isSameTime(name: string, a: Frame, b: Frame, elapsedMs: number): boolean {
  if (!/^p?(ttl|expiretime)$/.test(name)) return false;
  const [first = NaN, second = NaN] = [a, b].map((f) =>
    Number(/^:(\d+)$/.exec(formatFrame(f))?.[1]),
  );
  return Math.abs(first - second) <= Math.ceil(elapsedMs / (name.startsWith('p') ? 1 : 1000));
}
