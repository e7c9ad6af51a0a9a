#!/usr/bin/env node
/** The entry point of `rsl`. README.md describes the command line. */
import { exitIfNodeIsOld } from '@rsl/platform/old-node';

exitIfNodeIsOld('rsl');
await import('./run.ts');
