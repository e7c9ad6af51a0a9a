/** Runs the subcommand that the command line names, and exits if it fails. */
import { createRequire } from 'node:module';
import { enableLookupProcess } from '@rsl/transport-tcp';
import { addOperatorCommands, createBaseProgram, runProgram } from './program.ts';

const { version } = createRequire(import.meta.url)('rsl/package.json') as { version: string };
enableLookupProcess();
const root = createBaseProgram('rsl').description('Operates any RSL group.').version(version);
await runProgram(addOperatorCommands(root));
