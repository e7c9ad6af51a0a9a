/** A sequential model of one Redis key, for the linearizability checker. */
import type { RemainingOperations, SequentialModel } from '@rsl/simulator';

/** One command on one key. */
export interface RedisInput {
  readonly command: RedisCommand;
  readonly key: string;
  readonly value?: string;
}

export const readCommands = ['GET', 'STRLEN', 'LLEN', 'LRANGE'] as const;
const writeCommands = [
  'SET',
  'SETNX',
  'GETSET',
  'DEL',
  'INCR',
  'APPEND',
  'LPUSH',
  'RPUSH',
  'LPOP',
] as const;
export type RedisCommand = (typeof readCommands)[number] | (typeof writeCommands)[number];

/** Null is Redis' nil. An error reply is recorded as an outcome, not as an output. */
export type RedisOutput = string | number | null | readonly string[];

/** A string, a list, or null if the key does not exist. */
export type RedisState = string | readonly string[] | null;

export const isRead = ({ command }: RedisInput): boolean =>
  (readCommands as readonly string[]).includes(command);

/** Returns the command name and arguments to send. */
export function argsOf({ command, key, value }: RedisInput): string[] {
  if (command === 'LRANGE') return [command, key, '0', '-1'];
  return value === undefined ? [command, key] : [command, key, value];
}

/** Supports only commands that match the key's type. */
export const redisModel: SequentialModel<RedisState, RedisInput, RedisOutput> = {
  initial: null,
  step(state, input, output) {
    const expected = applyCommand(state, input);
    const ok = output === undefined || isSame(output, expected.output);
    return { ok, state: expected.state };
  },
  isRead: (input, output) =>
    isRead(input) || ((input.command === 'SETNX' || input.command === 'DEL') && output === 0),
  overwrites: ({ command }) => command === 'SET',
  isDeadEnd: (state, remaining) =>
    typeof state === 'string'
      ? isDeadEndString(state, remaining)
      : isDeadEndList(state ?? [], remaining),
  key: (state) => (typeof state === 'string' || state === null ? state : state.join('\n') + '\n'),
  inputKey: ({ command, value }) => `${command} ${value ?? ''}`,
};

interface CommandResult {
  readonly state: RedisState;
  readonly output: RedisOutput;
}

/** Returns the command's reply and the key's new state. */
export function applyCommand(state: RedisState, input: RedisInput): CommandResult {
  if (Array.isArray(state)) return applyToList(state, input);
  const isListCommand = /^(LPUSH|RPUSH|LPOP|LLEN|LRANGE)$/.test(input.command);
  if (state === null && isListCommand) return applyToList([], input);
  return applyToString(state as string | null, input);
}

function applyToString(state: string | null, { command, value = '' }: RedisInput): CommandResult {
  switch (command) {
    case 'GET':
      return { state, output: state };
    case 'STRLEN':
      return { state, output: state?.length ?? 0 };
    case 'SET':
      return { state: value, output: 'OK' };
    case 'SETNX':
      return state === null ? { state: value, output: 1 } : { state, output: 0 };
    case 'GETSET':
      return { state: value, output: state };
    case 'DEL':
      return { state: null, output: state === null ? 0 : 1 };
    case 'INCR': {
      const next = Number(state ?? 0) + 1;
      return { state: String(next), output: next };
    }
    case 'APPEND': {
      const next = (state ?? '') + value;
      return { state: next, output: next.length };
    }
    default:
      throw new RangeError(`${command} is not a string command`);
  }
}

function applyToList(items: readonly string[], { command, value = '' }: RedisInput): CommandResult {
  switch (command) {
    case 'LPUSH':
      return { state: [value, ...items], output: items.length + 1 };
    case 'RPUSH':
      return { state: [...items, value], output: items.length + 1 };
    case 'LPOP': {
      const [first = null, ...rest] = items;
      return { state: rest.length === 0 ? null : rest, output: first };
    }
    case 'LLEN':
      return { state: listOrNull(items), output: items.length };
    case 'LRANGE':
      return { state: listOrNull(items), output: items };
    case 'DEL':
      return { state: null, output: items.length === 0 ? 0 : 1 };
    default:
      throw new RangeError(`${command} is not a list command`);
  }
}

const appendOnlyCommands: ReadonlySet<RedisCommand> = new Set(['APPEND', 'GET', 'STRLEN']);

/** If only appends can precede the next GET, its result must start with the current value. */
function isDeadEndString(
  state: string,
  { known, unknown }: RemainingOperations<RedisInput, RedisOutput>,
): boolean {
  let readOutput: RedisOutput | undefined;
  let endMs = Infinity;
  for (const { endMs: operationEndMs, input, output, startMs } of known) {
    if (startMs > endMs) break;
    if (!appendOnlyCommands.has(input.command)) return false;
    if (readOutput !== undefined || input.command !== 'GET') continue;
    readOutput = output;
    endMs = operationEndMs ?? Infinity;
  }
  if (readOutput === undefined) return false;
  for (const { input, startMs } of unknown) {
    if (startMs > endMs) break;
    if (!appendOnlyCommands.has(input.command)) return false;
  }
  return typeof readOutput !== 'string' || !readOutput.startsWith(state);
}

/**
 * The next LRANGE must contain the current items contiguously, except those popped from the front.
 * The state is a dead end if the pops that can precede that read cannot account for the difference.
 */
function isDeadEndList(
  items: readonly string[],
  { known, unknown }: RemainingOperations<RedisInput, RedisOutput>,
): boolean {
  let readOutput: readonly string[] | undefined;
  let endMs = Infinity;
  let pops = 0;
  const countPops = ({ command }: RedisInput): void => {
    pops += command === 'LPOP' ? 1 : command === 'DEL' ? Infinity : 0;
  };
  for (const operation of known) {
    if (operation.startMs > endMs) break;
    countPops(operation.input);
    if (readOutput !== undefined || !Array.isArray(operation.output)) continue;
    readOutput = operation.output as readonly string[];
    endMs = operation.endMs ?? Infinity;
  }
  if (readOutput === undefined) return false;
  for (const operation of unknown) {
    if (operation.startMs > endMs) break;
    countPops(operation.input);
  }
  return pops < items.length && !containsAfterPops(pops, items, `\n${readOutput.join('\n')}\n`);
}

/** Whether `result` contains `items` contiguously, after at most `pops` pops from the front. */
function containsAfterPops(pops: number, items: readonly string[], result: string): boolean {
  for (let popped = 0; popped <= pops; popped += 1) {
    if (result.includes(`\n${items.slice(popped).join('\n')}\n`)) return true;
  }
  return false;
}

const listOrNull = (items: readonly string[]): RedisState => (items.length === 0 ? null : items);

function isSame(output: RedisOutput, expected: RedisOutput): boolean {
  if (!Array.isArray(output) || !Array.isArray(expected)) return output === expected;
  return output.length === expected.length && output.every((item, i) => item === expected[i]);
}
