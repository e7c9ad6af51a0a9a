/** The option `--archive`, which some commands take in place of an option that they require. */
import { InvalidOptionError } from '@rsl/core';
import type { Command } from 'commander';

/** Adds `--archive` as an alternative to the mandatory option `other`, such as `data`. */
export function addArchiveOption(command: Command, other: string, help: string): Command {
  const option = command.options.find((one) => one.name() === other)?.makeOptionMandatory(false);
  const isTyped = (name: string): boolean => command.getOptionValueSource(name) === 'cli';
  return command.option('--archive <directory>', help).hook('preAction', () => {
    const given = ['archive', other].filter((name) => command.getOptionValue(name) !== undefined);
    if (given.length === 0) {
      const advice = `pass it, set RSL_${other.toUpperCase()}, or add it to the config file`;
      command.error(
        `required option '${option?.flags}' not specified; ${advice}. Or pass --archive`,
      );
    }
    if (given.length === 1) return;
    if (isTyped('archive') && isTyped(other))
      throw new InvalidOptionError('--archive', `pass either it or --${other}`);
    // A variable or the config file may be meant for other commands.
    command.setOptionValue(isTyped('archive') ? other : 'archive', undefined);
  });
}
