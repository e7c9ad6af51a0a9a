#!/usr/bin/env node
/** The entry point of `rsl-server`. README.md describes the command line. */
import { exitIfNodeIsOld } from '@rsl/platform/old-node';
import { avoidMemoryReducer } from './memory/memory-reducer.ts';

exitIfNodeIsOld('rsl-server');
if (process.argv.includes('start') || process.argv.includes('join')) avoidMemoryReducer();
// A static import would be loaded before the check of the version.
await import('./cli/run.ts');
