/**
 * Measures the CPU time that contracts cost by running the same simulator seeds with and without
 * them. `--seeds` defaults to 8. Prints the result as JSON.
 *
 *   node --conditions=@rsl/source --import ./tools/repo/build/run-sources.mjs \
 *     tools/repo/contracts/cost.ts
 */
import { Simulation } from '@rsl/simulator/internal';
import { parseArgs } from 'node:util';

const { values: options } = parseArgs({ options: { seeds: { type: 'string', default: '8' } } });
const seeds = Number(options.seeds);
const durations = { durationMs: 10_000, faultPhaseMs: 4_000 };

// The sources read this global on every check, so it can be toggled at run time.
const globals = globalThis as { CONTRACTS?: boolean };

async function run(seed: number, contracts: boolean): Promise<{ ms: number; traceHash: string }> {
  globals.CONTRACTS = contracts;
  const before = process.cpuUsage();
  const { traceHash } = await new Simulation({ seed, ...durations }).run();
  const { user, system } = process.cpuUsage(before);
  return { ms: (user + system) / 1_000, traceHash: String(traceHash) };
}

await run(1, true);
await run(1, false);
let [withMs, withoutMs] = [0, 0];
for (let seed = 1; seed <= seeds; seed += 1) {
  const on = await run(seed, true);
  const off = await run(seed, false);
  if (on.traceHash !== off.traceHash) throw new Error(`contracts change the trace of seed ${seed}`);
  withMs += on.ms;
  withoutMs += off.ms;
}
const ratio = Math.round((10 * withMs) / withoutMs) / 10;
console.log(
  JSON.stringify({ seeds, withMs: Math.round(withMs), withoutMs: Math.round(withoutMs), ratio }),
);
