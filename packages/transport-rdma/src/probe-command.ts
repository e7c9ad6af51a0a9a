#!/usr/bin/env node
/**
 * `rsl-transport-rdma-probe [ip:port]`: checks whether this machine can use RDMA, optionally on a
 * given address. Prints JSON. Exits with 1 if a prerequisite is missing, or 2 on any other error.
 */
import { probeRdma } from './probe.ts';

const [listen] = process.argv.slice(2);
try {
  const result = probeRdma(listen === undefined ? {} : { listen });
  console.log(JSON.stringify(result, undefined, 2));
  if (!result.ok) process.exitCode = 1;
} catch (error) {
  console.error(error instanceof Error ? error.message : error);
  process.exitCode = 2;
}
