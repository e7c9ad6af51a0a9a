/** Finds the keys among the arguments of a command, for COMMAND GETKEYS. */
import { CommandError, type CommandSpec } from '../state-commands/command.ts';

const keyFollowsSubcommand = (name: string): boolean =>
  ['object', 'memory', 'xgroup', 'xinfo'].includes(name);

/**
 * Whether the command has key arguments. `keys[0]` is the position of the first key, or 0. Sharded
 * pub/sub commands are excluded: they declare their channel as a key only so that Redis Cluster
 * clients can route them.
 */
export const hasKeys = ({ flags, group, keys, name }: CommandSpec): boolean =>
  (keys[0] > 0 && group !== 'pubsub') ||
  flags.includes('movablekeys') ||
  keyFollowsSubcommand(name);

/** Returns the keys in `words`, which holds the command name followed by the arguments. */
export function keysOfCommand(command: CommandSpec, words: readonly string[]): string[] {
  if (keyFollowsSubcommand(command.name)) return words.slice(2, 3);
  if (command.name.startsWith('xread')) return streamKeys(words);
  // For example, MSET has [1, -1, 2]: every second word, from the first argument to the end.
  const [first, last, step] = command.keys;
  const end = last < 0 ? words.length + last : last;
  const keys = words.filter(
    (_, i) => first > 0 && i >= first && i <= end && (i - first) % step === 0,
  );
  // `movablekeys` marks commands with keys at variable positions. SORT_RO has no STORE key to add.
  if (!command.flags.includes('movablekeys') || command.name === 'sort_ro') return keys;
  return keys.concat(
    command.name === 'sort' ? sortDestination(words) : keysAfterNumkeys(command, words),
  );
}

/**
 * Returns the keys that follow a `numkeys` argument. `numkeys` is the first argument, unless the
 * command starts with a script, a timeout or a destination key.
 */
function keysAfterNumkeys({ flags, group, keys }: CommandSpec, words: readonly string[]): string[] {
  const isScript = group === 'scripting';
  const isNumkeysSecond = isScript || flags.includes('blocking') || keys[0] > 0;
  const index = isNumkeysSecond ? 2 : 1;
  const count = Number(words[index]);
  if (count >= 1 && index + count < words.length) return words.slice(index + 1, index + 1 + count);
  if (isScript) return [];
  throw new CommandError('ERR Invalid arguments specified for command');
}

/** Returns the first half of the words after STREAMS. The second half are IDs. */
function streamKeys(words: readonly string[]): string[] {
  // Skip the values of options, because a group or consumer may be named "streams".
  const valueCounts = new Map(Object.entries({ BLOCK: 1, COUNT: 1, GROUP: 2 }));
  for (let i = 1; i < words.length; i++) {
    const option = words[i]?.toUpperCase() ?? '';
    const count = Math.floor((words.length - i - 1) / 2);
    if (option === 'STREAMS' && count > 0) return words.slice(i + 1, i + 1 + count);
    i += valueCounts.get(option) ?? 0;
  }
  throw new CommandError('ERR Invalid arguments specified for command');
}

function sortDestination(words: readonly string[]): string[] {
  let destination: string[] = [];
  for (let i = 2; i + 1 < words.length; i++) {
    const option = words[i]?.toUpperCase();
    if (option === 'STORE') destination = words.slice(i + 1, i + 2);
    if (option === 'STORE' || option === 'BY' || option === 'GET') i++;
  }
  return destination;
}
