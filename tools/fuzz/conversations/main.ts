/**
 * `npm run fuzz -- conversations`: sends extreme requests of logged-in clients to real nodes, in
 * one round after another, until the time is up or a round has a finding.
 */
import { randomInt } from 'node:crypto';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { parseIntegerOption, printCounts, skipSuite } from '../../e2e/suite.ts';
import { Round } from './round.ts';

const { values } = parseArgs({
  options: {
    seconds: { type: 'string', default: '60' },
    seed: { type: 'string', default: String(randomInt(2 ** 30)) },
  },
});
const endMs = performance.now() + 1_000 * parseIntegerOption('seconds', values.seconds, 0);
if (process.platform !== 'linux') skipSuite('conversations', 'it needs Linux');

const counts = { passed: 0, failed: 0 };
let seed = parseIntegerOption('seed', values.seed, 0);
do {
  const directory = mkdtempSync(join(tmpdir(), 'rsl-conversations-'));
  const round = new Round(seed, directory);
  try {
    console.log(`${round.title}: ${await round.run()}`);
    rmSync(directory, { recursive: true });
    counts.passed += 1;
  } catch (error) {
    console.log(`${round.title}: FINDING after ${Math.round(performance.now() / 1_000)} s`);
    console.log(`  | ${(error as Error).message}\n  logs and data: ${directory}`);
    console.log(`  replay: npm run fuzz -- conversations --seed ${seed} --seconds 0`);
    counts.failed += 1;
  }
  seed += 1;
} while (counts.failed === 0 && performance.now() < endMs);
printCounts(counts);
// After a finding, calls to a dead node may still be waiting.
process.exit(counts.failed);
