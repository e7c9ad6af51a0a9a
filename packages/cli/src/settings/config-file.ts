/** Reads the YAML or JSON `--config` file. Errors never quote values, which may be secrets. */
import { InvalidOptionError } from '@rsl/core';
import { readOptionFile } from '../common/read-secret.ts';
import type { FlagsByScope } from './scopes.ts';
import { suggestNameOrHelp } from './variables.ts';

/** The file size is limited because the YAML parser's duplicate key check takes quadratic time. */
const configBytesMax = 64 * 1024;

type Section = Readonly<Record<string, unknown>>;

export interface ConfigFile {
  readonly path: string;
  /** The settings for each scope: a command name, or `''` for the top level of the file. */
  readonly sections: ReadonlyMap<string, Section>;
}

export const describeKey = (path: string, scope: string, key: string): string =>
  `${scope === '' ? '' : `commands.${scope}.`}${key} in ${path}`;

/** Reads the file and validates its keys, but not their values. Throws RSL_INVALID_OPTION. */
export async function readConfigFile(
  path: string,
  flagsByScope: FlagsByScope,
): Promise<ConfigFile> {
  const { commands, ...shared } = toSection(await parseFile(path), path);
  const sections = new Map<string, Section>([['', shared]]);
  for (const [scope, value] of Object.entries(toSection(commands, `commands in ${path}`))) {
    const source = `commands.${scope} in ${path}`;
    if (scope === '' || !flagsByScope.has(scope)) {
      const advice = suggestNameOrHelp(scope, [...flagsByScope.keys()].filter(Boolean));
      throw new InvalidOptionError(source, `unknown command; ${advice}`);
    }
    sections.set(scope, toSection(value, source));
  }
  for (const [scope, section] of sections) {
    const key = Object.keys(section).find((name) => !flagsByScope.get(scope)?.has(name));
    if (key === undefined) continue;
    throw new InvalidOptionError(
      describeKey(path, scope, key),
      explainBadKey(scope, key, flagsByScope),
    );
  }
  return { path, sections };
}

async function parseFile(path: string): Promise<unknown> {
  const text = readOptionFile('--config', path, configBytesMax);
  const { parse, YAMLError } = await import('yaml');
  try {
    // This schema keeps values as strings, as on a command line: `group: 007` is not the number 7.
    return parse(text, { schema: 'failsafe', customTags: ['null'], logLevel: 'error' });
  } catch (error) {
    // The parser reports a bad alias (`*name`) with an error that is not a YAMLError.
    const problem =
      error instanceof YAMLError ? `${error.code} in line ${error.linePos?.[0].line}` : 'BAD_ALIAS';
    const advice = 'write each key once, and quote a value that starts with [ or *';
    throw new InvalidOptionError(path, `invalid YAML or JSON (${problem}); ${advice}`);
  }
}

function toSection(value: unknown, source: string): Section {
  if (value === undefined || value === null) return {};
  if (typeof value === 'object' && !Array.isArray(value)) return value as Section;
  throw new InvalidOptionError(source, 'expected a mapping, with lines of the form `key: value`');
}

function explainBadKey(scope: string, key: string, flagsByScope: FlagsByScope): string {
  // The key may be a command, or a subcommand of `scope`.
  const command = `${scope} ${key}`.trim();
  if (flagsByScope.has(command)) return `this is a command; name its section commands.${command}`;
  const commandWithFlag = [...flagsByScope.keys()].find(
    (name) => name.startsWith(scope) && flagsByScope.get(name)?.has(key),
  );
  if (commandWithFlag !== undefined)
    return `must be set per command, as in commands.${commandWithFlag}.${key}`;
  const keys = [...(flagsByScope.get(scope) ?? []), ...(scope === '' ? ['commands'] : [])];
  return `unknown key; ${suggestNameOrHelp(key, keys)}`;
}
