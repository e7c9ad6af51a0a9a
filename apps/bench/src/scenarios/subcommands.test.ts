/** Tests option parsing for the scenario subcommands, without running any scenario. */
import { Command } from 'commander';
import { expect, test, vi } from 'vitest';
import { addScenarios } from './subcommands.ts';

function createCommandLine() {
  const bench = new Command().exitOverride().configureOutput({ writeErr: () => {} });
  const runScenario = vi.fn(async () => {});
  addScenarios(bench, runScenario);
  const parse = (line: string) => bench.parseAsync(line.split(' '), { from: 'user' });
  return { bench, parse, runScenario };
}

const names = [
  'allocations',
  'archiver',
  'compare',
  'history',
  'instructions',
  'pipelining',
  'scaling',
  'tracker',
];

test.each(names)('%s is listed in the help and runs without options', async (name) => {
  const { bench, parse, runScenario } = createCommandLine();
  expect(bench.helpInformation()).toContain(`\n  ${name} `);
  await parse(name);
  expect(runScenario).toHaveBeenCalledOnce();
});

test.each([
  ['tracker --per-second 20001', /an integer from 1 to 20000/],
  ['pipelining --seconds 0', /a number from 0.1 to/],
  ['scaling --state-mb 10,0', /an integer from 1/],
  ['tracker --load some', /calls, moves/],
  ['allocations --in-flight many', /an integer from 1/],
  ['compare --round-trip-ms 0,0.5', /an integer from 0 to 100/],
])('%s is rejected before anything runs', async (line, message) => {
  const { parse, runScenario } = createCommandLine();
  await expect(parse(line)).rejects.toThrow(message);
  expect(runScenario).not.toHaveBeenCalled();
});
