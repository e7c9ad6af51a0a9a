#!/usr/bin/env node
// `rsl-transport-rdma-build`: builds the native addon on this machine.
import { runBuildCommand } from '@rsl/addon/build';

runBuildCommand('@rsl/transport-rdma', import.meta.url);
