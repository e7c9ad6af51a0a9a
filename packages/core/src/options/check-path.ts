/** The check for every option that names a file or a directory. */
import { InvalidOptionError } from '../errors/errors.ts';

const fullPathAdvice = 'write the full path, or put ./ before a name that is meant literally';
const renameAdvice = 'and rename any file or directory that already has such a name';

/**
 * What a shell would have removed or expanded, but a config file or a file of variables has not.
 * Such a path is refused instead of corrected, because an earlier start may have stored data there.
 */
const mistakes: readonly (readonly [RegExp, string])[] = [
  [/\n./, 'has several lines; for a file, pass its path, not its contents'],
  [/\r/, `has a carriage return; save the settings with LF line endings, ${renameAdvice}`],
  [/\n|^\s|\s$/, `has white space at its start or end; remove it, ${renameAdvice}`],
  [/^(["']).*\1$/, `is enclosed in quotes; remove them, ${renameAdvice}`],
  [
    /^~[\w.-]*([/\\]|$)/,
    `starts with ~, which only a shell expands to the home directory; ${fullPathAdvice}`,
  ],
  [/^(\$[\w{(]|%\w+%)/, `starts with a variable, which only a shell expands; ${fullPathAdvice}`],
];

/**
 * Throws RSL_INVALID_OPTION unless `path` names what its author meant. The error does not quote
 * `path`, which may be a secret that was passed in place of its file.
 */
export function checkPath(option: string, path: unknown): asserts path is string {
  if (typeof path !== 'string')
    throw new InvalidOptionError(option, `expected a path, got ${typeof path}`);
  if (path === '' || path.includes('\0')) {
    const actual = path === '' ? '""' : 'a string with a NUL character';
    throw new InvalidOptionError(option, `expected a path, got ${actual}`);
  }
  const problem = mistakes.find(([pattern]) => pattern.test(path))?.[1];
  if (problem !== undefined) throw new InvalidOptionError(option, `the path ${problem}`);
}
