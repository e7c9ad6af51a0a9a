#!/usr/bin/env node
/** The entry point of `rsl-server`. README.md describes the command line. */
import { exitIfNodeCannotLoad } from '@rsl/platform/old-node';
import { avoidMemoryReducer } from './memory/memory-reducer.ts';

exitIfNodeCannotLoad('rsl-server');
if (process.argv.includes('start') || process.argv.includes('join')) avoidMemoryReducer();
// A static import would be loaded first, and would make it too late for `avoidMemoryReducer`.
await import('./cli/run.ts');
