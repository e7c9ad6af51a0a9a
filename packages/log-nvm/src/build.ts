#!/usr/bin/env node
/** The `rsl-log-nvm-build` command, which compiles the native addon on this machine. */
import { runBuildCommand } from '@rsl/addon/build';

runBuildCommand('@rsl/log-nvm', import.meta.url);
