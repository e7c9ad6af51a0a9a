#!/usr/bin/env node
/** The entry point of `rsl`. README.md describes the command line. */
import { exitIfNodeCannotLoad } from '@rsl/platform/old-node';

exitIfNodeCannotLoad('rsl');
await import('./run.ts');
