#!/usr/bin/env node
/** `rsl-transport-rdma-build`: compiles the native addon for this machine. */
import { runBuildCommand } from '@rsl/addon/build';

runBuildCommand('@rsl/transport-rdma', import.meta.url);
