#!/usr/bin/env node
// `rsl-log-nvm-build`: builds the native addon on this machine.
import { runBuildCommand } from '@rsl/addon/build';

runBuildCommand('@rsl/log-nvm', import.meta.url);
