#!/usr/bin/env node
/** The entry point of `rsl`. README.md describes the command line. */
import { createRequire } from 'node:module';
import { enableLookupProcess } from '@rsl/transport-tcp';
import { addOperatorCommands, createBaseProgram, runProgram } from './program.ts';

const { version } = createRequire(import.meta.url)('rsl/package.json') as { version: string };
enableLookupProcess();
const root = createBaseProgram('rsl').description('Operates any RSL group.').version(version);
await runProgram(addOperatorCommands(root));
