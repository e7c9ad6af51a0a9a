/** Runs the subcommand that the command line names, and exits if it fails. */
import { enableLookupProcess } from '@rsl/transport-tcp';
import { runProgram } from 'rsl';
import { joinGroup } from './join.ts';
import { printFailure } from './logger.ts';
import { createProgram } from './program.ts';
import { startServer } from './start.ts';

enableLookupProcess();
await runProgram(createProgram({ start: startServer, join: joinGroup }), printFailure);
