/** Runs `rsl-bench --tls` briefly. */
import { expect, test } from 'vitest';
import type { TlsComparison } from '../../src/compare-tls.ts';
import { parseLastJsonLine, quickRunFlags, runBench } from './program.ts';

test('reports the throughput with TLS relative to plaintext, and prints no key', async () => {
  const flags = ['--tls', '--runs', '1', '--processes', 'one', '--store', 'memory'];
  const { code, stdout } = await runBench(...flags, ...quickRunFlags);
  const comparison = parseLastJsonLine(stdout) as TlsComparison;
  expect(comparison).toMatchObject({ errors: 0, workload: { inFlight: 1_024 } });
  expect(comparison.throughputRatio).toBeGreaterThan(0);
  expect(stdout).not.toContain('PRIVATE KEY');
  expect(code).toBe(0);
}, 120_000);
