/** Declares the subcommand `breadth`, whose code is loaded only when it runs. */
import { Argument, type Command, InvalidArgumentError } from 'commander';
import { decimalParser } from '../option-parsers.ts';
import { exitCodeOf } from '../verdict.ts';
import type { BreadthFlags } from './main.ts';
import { type SectionName, sectionNames } from './section-list.ts';

export function addBreadthCommand(bench: Command): void {
  bench
    .command('breadth')
    .description('Compares the CPU time of many operations with that of plain JavaScript.')
    .helpGroup('Scenarios:')
    .addArgument(new Argument('[sections...]', 'what to run (default: all)').choices(sectionNames))
    .option('--filter <pattern>', 'regular expression for "section: operation"', parsePattern)
    .option('--scale <n>', 'multiply the sizes (default: 1)', decimalParser(0.01, 100))
    .option('--profile <directory>', 'write a CPU profile of each operation')
    .option('--directory <path>', 'parent directory for the temporary files')
    .option('--small', 'run a short version that only checks that the scenario works')
    .action(async (sections: SectionName[], flags: BreadthFlags) => {
      const { runBreadth } = await import('./main.ts');
      process.exitCode = exitCodeOf(await runBreadth(sections, flags));
    });
}

function parsePattern(text: string): string {
  try {
    return new RegExp(text).source;
  } catch (error) {
    throw new InvalidArgumentError(`${(error as Error).message}.`);
  }
}
