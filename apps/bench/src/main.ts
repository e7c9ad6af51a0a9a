#!/usr/bin/env node
/** The entry point of `rsl-bench` and of its child processes. README.md describes the usage. */
import { roles } from './child-roles.ts';
import { runCommandLine } from './command-line.ts';

await runCommandLine(roles);
