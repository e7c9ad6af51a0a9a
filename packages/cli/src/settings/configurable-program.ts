/**
 * Lets every flag of every command come from an environment variable or a config file. A setting's
 * *scope* says where it applies: to one command ('users add'), to all subcommands of a command
 * ('users'), or to all commands ('').
 */
import { dirname, resolve } from 'node:path';
import { InvalidOptionError } from '@rsl/core';
import { checkPath } from '@rsl/core/protocol';
import { Command, InvalidArgumentError, type Option, type ParseOptions } from 'commander';
import { type ConfigFile, describeKey, readConfigFile } from './config-file.ts';
import { fullNameOf, listFlagsByScope, runnableCommandsOf, scopesOf } from './scopes.ts';
import {
  unknownVariableWarnings,
  readVariable,
  trimVariable,
  variableNameOf,
} from './variables.ts';

const globalScope = '';

const takesPath = ({ flags }: Option): boolean => /(path|directory|file)>$/.test(flags);

/** A flag's value, taken from an environment variable or the config file. */
interface Setting {
  readonly value: unknown;
  /** Where the value came from, for error messages: a variable name, or a key and file name. */
  readonly source: string;
  /** The directory of the config file. Absent if the value came from the environment. */
  readonly directory?: string;
}

/**
 * A root command that fills in missing flags before an action runs. A flag's declaration determines
 * how its value is read:
 * - A `<path>`, `<file>` or `<directory>` in the config file is relative to that file.
 * - A `<list>` may be written as a YAML list.
 * - Any other flag whose default is an array may have several values.
 */
export class ConfigurableProgram extends Command {
  readonly #warn: (message: string) => void;
  readonly #requiredOptions = new Set<Option>();
  readonly #sourceByFlag = new Map<string, string>();

  constructor(name: string, warn: (message: string) => void) {
    super(name);
    this.#warn = warn;
    this.option('--config <path>', 'YAML or JSON file with values for flags (default: $RSL_CONFIG)')
      .configureHelp({ showGlobalOptions: true })
      .addHelpText('afterAll', ({ command }) => formatHelp(command))
      .hook('preAction', (_, command) => this.#fillIn(command));
  }

  override async parseAsync(argv?: readonly string[], options?: ParseOptions): Promise<this> {
    // Hide required options from Commander, which would report them as missing before `#fillIn` has
    // run. `#fillIn` checks them instead.
    for (const option of runnableCommandsOf(this).flatMap((command) => command.options)) {
      if (option.mandatory) this.#requiredOptions.add(option.makeOptionMandatory(false));
    }
    try {
      checkLineEndings(argv ?? process.argv);
      return await super.parseAsync(argv, options);
    } catch (error) {
      if (error instanceof InvalidOptionError || error instanceof InvalidArgumentError) {
        error.message += this.#describeSources(error.message);
      }
      throw error;
    }
  }

  async #fillIn(command: Command): Promise<void> {
    const flagsByScope = listFlagsByScope(this);
    for (const warning of unknownVariableWarnings(flagsByScope)) this.#warn(warning);
    const { config } = this.opts<{ config?: string }>();
    const path = config ?? readVariable('RSL_CONFIG');
    if (config === undefined && path !== undefined)
      this.#sourceByFlag.set('--config', 'RSL_CONFIG');
    if (path !== undefined) checkPath('--config', path);
    checkPathArguments(command);
    const file = path === undefined ? undefined : await readConfigFile(path, flagsByScope);
    for (const option of command.options) {
      if (command.getOptionValueSource(option.attributeName()) === 'cli') continue;
      const flag = option.name();
      const scopes = scopesOf(command, flag);
      const setting = findVariable(scopes, flag) ?? (file && findConfigKey(scopes, flag, file));
      if (setting !== undefined) {
        command.setOptionValue(option.attributeName(), parseSetting(option, setting));
        this.#sourceByFlag.set(`--${flag}`, setting.source);
      } else if (this.#requiredOptions.has(option)) {
        const variable = variableNameOf(scopes.at(-1) ?? globalScope, flag);
        const advice = `pass it, set ${variable}, or add it to the config file`;
        command.error(`required option '${option.flags}' not specified; ${advice}`);
      }
    }
  }

  /** Returns a note that says which variable or config key set each flag mentioned in `message`. */
  #describeSources(message: string): string {
    const notes = [...new Set(message.match(/--[a-z-]+/g))]
      .filter((flag) => this.#sourceByFlag.has(flag))
      .map((flag) => `${flag} is set by ${this.#sourceByFlag.get(flag)}`);
    return notes.length === 0 ? '' : ` (${notes.join('; ')})`;
  }
}

/** A script with Windows line endings adds a carriage return, which is harmless only after JSON. */
function checkLineEndings(argv: readonly string[]): void {
  if (!argv.some((text) => /(?<![}\]"])\r$/.test(text))) return;
  const advice = 'save the script or the file that it comes from with LF line endings';
  throw new InvalidOptionError('argument', `ends with a carriage return; ${advice}`);
}

/** Checks the paths on the command line. */
function checkPathArguments(command: Command): void {
  for (const option of command.options.filter(takesPath)) {
    const value: unknown = command.getOptionValue(option.attributeName());
    if (typeof value === 'string') checkPath(`--${option.name()}`, value);
  }
  for (const [index, argument] of command.registeredArguments.entries()) {
    const value = command.args[index];
    if (value !== undefined && /^(backup|directory|file)$/.test(argument.name()))
      checkPath(argument.name(), value);
  }
}

function findVariable(scopes: readonly string[], flag: string): Setting | undefined {
  return scopes
    .map((scope) => variableNameOf(scope, flag))
    .map((source) => ({ source, value: readVariable(source) }))
    .find(({ value }) => value !== undefined);
}

function findConfigKey(
  scopes: readonly string[],
  flag: string,
  file: ConfigFile,
): Setting | undefined {
  // RSL_PASSWORD overrides the config file's `password-file`. This does not apply to `users add`,
  // whose `--password-file` holds the new user's password and has no global scope.
  const isLoginPasswordFile = flag === 'password-file' && scopes.includes(globalScope);
  if (isLoginPasswordFile && readVariable('RSL_PASSWORD') !== undefined) return undefined;
  return scopes
    .map((scope) => ({
      value: file.sections.get(scope)?.[flag],
      source: describeKey(file.path, scope, flag),
      directory: dirname(file.path),
    }))
    .find(({ value }) => value !== undefined);
}

function parseSetting(option: Option, { directory, source, value }: Setting): unknown {
  const isPath = takesPath(option);
  // Only a variable is trimmed, because the config file can have white space only within quotes.
  const isTrimmed = !isPath && directory === undefined && typeof value === 'string';
  try {
    return toArguments(option, isTrimmed ? trimVariable(source, value) : value).reduce<unknown>(
      (previous, text) => {
        if (option.isBoolean()) return parseBoolean(text);
        if (isPath) checkPath(source, text);
        const parsed = option.parseArg === undefined ? text : option.parseArg(text, previous);
        if (!isPath || typeof parsed !== 'string') return parsed;
        // The parser may have removed a prefix, such as `nvm:`.
        checkPath(source, parsed);
        return directory === undefined ? parsed : resolve(directory, parsed);
      },
      option.defaultValue,
    );
  } catch (error) {
    if (error instanceof InvalidArgumentError) throw new InvalidOptionError(source, error.message);
    throw error;
  }
}

/** Converts a setting to command-line arguments, one for each time the flag would be passed. */
function toArguments(option: Option, value: unknown): readonly string[] {
  const isList = option.flags.endsWith('<list>');
  const takesMany = isList || Array.isArray(option.defaultValue);
  const items: readonly unknown[] = takesMany && Array.isArray(value) ? value : [value];
  if (!items.every((item): item is string => typeof item === 'string' && item !== '')) {
    throw new InvalidArgumentError(`Expected one value${takesMany ? ' or a list of values' : ''}.`);
  }
  if (!takesMany) return items;
  const parts = items.flatMap((item) => item.split(',')).map((part) => part.trim());
  return isList ? [parts.join(',')] : parts;
}

function parseBoolean(text: string): boolean {
  if (/^(true|false)$/i.test(text)) return text.toLowerCase() === 'true';
  throw new InvalidArgumentError('Expected true or false.');
}

function formatHelp(command: Command): string {
  // `fullNameOf` returns '' for the root command, whose help uses `status` as the example.
  const name = fullNameOf(command) || 'status';
  const perCommandFlags = command.options
    .filter((option) => !scopesOf(command, option.name()).includes(globalScope))
    .map((option) => option.long);
  return [
    '',
    'A flag --foo-bar can also be set by the variable RSL_FOO_BAR, or else by the key',
    'foo-bar in the --config file. A flag without an argument takes true or false.',
    `To set it only for \`${name}\`, use ${variableNameOf(name, 'foo-bar')}, or`,
    `commands.${name}.foo-bar in the file.`,
    ...(perCommandFlags.length === 0
      ? []
      : [`Only the per-command form can set ${perCommandFlags.join(', ')}.`]),
  ].join('\n');
}
