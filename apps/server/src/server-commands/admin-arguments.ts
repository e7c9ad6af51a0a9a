/** Limits the arguments of the admin commands, which are split, compared and quoted in errors. */
import type { Args } from '../args.ts';
import { CommandError } from '../state-commands/command.ts';

const argumentsMax = 8;
/** Enough for the longest list of members, and for a membership's cookie. */
const bytesMax = 32 * 1024;

/** Returns the arguments as text. Throws CommandError if they are too many or too long. */
export function readAdminArguments(args: Args): readonly string[] {
  let bytes = 0;
  for (let i = 0; i < args.count; i++) bytes += args.end(i) - args.start(i);
  if (args.count > argumentsMax || bytes > bytesMax) {
    throw new CommandError(
      `ERR expected at most ${argumentsMax} arguments with ${bytesMax} bytes in all, ` +
        `got ${args.count} with ${bytes}`,
    );
  }
  return args.texts(0);
}
