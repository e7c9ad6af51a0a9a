/** Generates the calls of the machine in machine-node.mjs, and the commands of rsl-server. */
import type { Extremes } from './extremes.ts';

export interface Call {
  readonly name: string;
  readonly args: unknown;
}

/** Fixes the shape of a request. The result is called for each copy, which gets new keys. */
export type Shape<Request> = (extremes: Extremes) => () => Request;

export const times = <T>(length: number, create: () => T): T[] => Array.from({ length }, create);

function chooseValue(x: Extremes): unknown {
  return x.random.pick<() => unknown>([
    () => x.integer(),
    () => x.text(),
    () => Buffer.from(x.text()),
    () => times(x.count(), () => 1),
    () => times(x.count(4_096), () => new Map()),
    () => times(x.count(4_096), () => ({ a: 1 })),
    () => new Set(Array.from({ length: x.keyCount() }, (_, i) => i)),
  ])();
}

const callOf =
  (names: readonly string[]): Shape<Call> =>
  (x) => {
    const chance = (percent: number): boolean => !x.isFlood && x.random.chance(percent);
    const [name, value] = [x.random.pick(names), chance(50) ? chooseValue(x) : 0];
    const [isShared, keyCount] = [chance(25), x.keyCount()];
    const keys = () => (isShared ? ['shared'] : times(keyCount, () => x.newKey()));
    return () => ({ name, args: { keys: keys(), value } });
  };

export const machineCommand = callOf(
  'put put put assign take take list list echo remove fail schedule notify clear unknown'.split(
    ' ',
  ),
);
export const machineQuery = callOf('get get get all list list beats echo fail unknown'.split(' '));

/**
 * K is a new key, V a text, and I an integer. A part in parentheses is repeated. Lower-case words
 * are keys that all connections share.
 */
const templates = `
  SET s V | SET K V PX I | MSET ( K 1 ) | APPEND s V | SETRANGE s I V | GET s | MGET ( s )
  DEL ( K ) | COPY s K | COPY l K | COPY x K | COPY z K | DUMP z | KEYS V | KEYS * | SCAN 0 COUNT I
  RPUSH l ( K ) | RPUSH K V | LRANGE l 0 -1 | LPOP l I | SORT l ALPHA | HSET h ( K 1 ) | HGETALL h
  SADD e ( K ) | SUNIONSTORE K ( e ) | SRANDMEMBER e I | ZADD z ( I K ) | ZRANGE z 0 -1
  BLPOP ( K ) 0 | BLPOP ( K ) l 0.1 | BZPOPMIN ( K ) 0 | BLMOVE K l LEFT LEFT 0
  XADD x * ( K 1 ) | XADD x * f V | XADD x MAXLEN 0 * f 1 | XRANGE x - + | XREAD BLOCK 0 STREAMS x $
  XGROUP CREATE x V $ MKSTREAM | XGROUP CREATE x K 0 MKSTREAM
  XREADGROUP GROUP V K BLOCK 0 STREAMS x > | XAUTOCLAIM x V K 0 0 COUNT I
  SUBSCRIBE c ( K ) | PSUBSCRIBE * ( K ) | PUBLISH c V | PUBLISH K 1 | WATCH ( K )
  CLIENT SETNAME V | CLIENT LIST | ECHO V | INFO | FLUSHALL`
  .trim()
  .split(/\s*[|\n]\s*/);

/** Returns a transaction of commands that the server answers itself, as inline commands. */
export function serverTransaction(x: Extremes): string {
  const line = x.random.pick(['COMMAND', 'COMMAND', 'INFO', 'CLIENT LIST', 'CONFIG GET *']);
  return `MULTI\r\n${`${line}\r\n`.repeat(x.count(256))}EXEC\r\n`;
}

/** Runs the command in ARGV, `count` times. Each # becomes the number of the iteration. */
const loopScript = (count: number, comment: string): string =>
  `local r = {} for i = 1, ${count} do local a = {} for j, v in ipairs(ARGV) do ` +
  `a[j] = v == '#' and i or v end r[i] = redis.pcall(unpack(a)) end return r --${comment}`;

/** `listed` has the name and the arity of further commands, which get arbitrary arguments. */
export const serverCommand =
  (listed: readonly (readonly [name: string, arity: number])[]): Shape<string[]> =>
  (x) => {
    const { random } = x;
    const [name, arity] = random.pick(listed);
    const words = times(Math.abs(arity) - 1, () => random.pick('slhezxKVII'.split('')));
    const arbitrary = [name.toLowerCase(), ...words, ...(arity < 0 ? ['(', 'K', ')'] : [])];
    const template = random.chance(25) ? arbitrary.join(' ') : random.pick(templates);
    const [count, text, integer] = [x.keyCount(), x.text(), String(x.integer())];
    const parts = template
      .replace(/\( (.*) \)/, (_, part: string) => times(count, () => part).join(' '))
      .split(' ');
    const fill = (key: () => string): string[] =>
      parts.map((word) =>
        word === 'K' ? key() : word === 'V' ? text : word === 'I' ? integer : word,
      );
    const newKey = (): string => String(x.newKey());
    if (random.chance(80)) return () => fill(newKey);
    const [evaluate, loops] = [random.pick(['EVAL', 'EVAL', 'EVAL_RO']), x.count()];
    const comment = random.chance(50) ? () => '' : newKey; // Makes each script a new one.
    return () => [evaluate, loopScript(loops, comment()), '0', ...fill(() => '#')];
  };
