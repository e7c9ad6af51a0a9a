/** Parses the optional first line of a Lua script, such as `#!lua flags=no-writes`. */
import { CommandError } from '../command.ts';

const knownFlags = new Set([
  'no-writes',
  'allow-oom',
  'allow-stale',
  'no-cluster',
  'allow-cross-slot-keys',
]);
export const shebangLengthMax = 256;

/** Splits off the line. Without one, `flags` is absent. Throws CommandError if it is invalid. */
export function parseShebang(source: string): { body: string; flags?: string[] } {
  if (!source.startsWith('#!')) return { body: source };
  const end = source.indexOf('\n');
  if (end < 0 || end > shebangLengthMax) throw new CommandError('ERR Invalid script shebang');
  const [engine, ...options] = source.slice(0, end).trim().split(/\s+/);
  if (engine !== '#!lua')
    throw new CommandError(`ERR Unexpected engine in script shebang: ${engine}`);
  const flags = options.flatMap((option) => {
    if (!option.startsWith('flags='))
      throw new CommandError(`ERR Unknown lua shebang option: ${option}`);
    return option === 'flags=' ? [] : option.slice('flags='.length).split(',');
  });
  const unknown = flags.find((flag) => !knownFlags.has(flag));
  if (unknown !== undefined)
    throw new CommandError(`ERR Unexpected flag in script shebang: ${unknown}`);
  return { body: source.slice(end), flags };
}

/** Whether the script has the flag `no-writes`. `source` may be cut off after its first line. */
export function declaresNoWrites(source: string): boolean {
  try {
    return (
      parseShebang(source.slice(0, shebangLengthMax + 1)).flags?.includes('no-writes') === true
    );
  } catch (error) {
    if (error instanceof CommandError) return false;
    throw error;
  }
}
