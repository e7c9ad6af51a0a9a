/** Runs programs that esbuild has bundled together with the packages. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freePort } from '@rsl/fixtures/free-port.ts';
import { build } from 'esbuild';
import { describe, expect, onTestFinished, test } from 'vitest';

const advice = /^RSL_UNSUPPORTED_ENVIRONMENT .*mark.*external/;

async function runBundled(format: 'cjs' | 'esm', code: string, name = 'main'): Promise<string> {
  const cwd = mkdtempSync(join(tmpdir(), 'rsl-bundle-'));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  const type = format === 'cjs' ? 'commonjs' : 'module';
  writeFileSync(join(cwd, 'package.json'), JSON.stringify({ type }));
  const outfile = join(cwd, `${name}.js`);
  const contents = `
    import { defineMachine } from '@rsl/machine';
    import { fileLog } from '@rsl/log-file';
    import { connect, startNode } from '@rsl/node';
    const machine = defineMachine({ state: () => ({}), commands: { ping: () => 'pong' } });
    const address = '127.0.0.1:${await freePort()}';
    const options = { machine, id: 1, members: { 1: address }, dataDir: 'data' };
    (async () => { ${code} })().catch((error) => console.log(error.code, error.message));`;
  await build({
    stdin: { contents, resolveDir: import.meta.dirname },
    outfile,
    format,
    bundle: true,
    minify: true,
    platform: 'node',
    conditions: ['@rsl/source'],
    define: { CONTRACTS: 'false' },
    logLevel: 'silent',
  });
  const { stdout, stderr } = spawnSync(process.execPath, [outfile], { cwd, encoding: 'utf8' });
  return stdout || stderr;
}

describe.each(['cjs', 'esm'] as const)('in a bundle of format %s', (format) => {
  test('a client calls a node that uses no worker thread', async () => {
    const code = `
      const log = fileLog('log', { sync: 'none' });
      const node = await startNode({ ...options, log, isolation: 'inline' });
      await node.createGroup();
      const client = connect({ addresses: [address] });
      console.log(await client.commands.ping());
      await client.close();
      await node.close();`;
    expect(await runBundled(format, code)).toBe('pong\n');
  });

  test.each(['inline', 'thread'])('a missing worker stops the start (%s)', async (isolation) => {
    const code = `await (await startNode({ ...options, isolation: '${isolation}' })).close();`;
    expect(await runBundled(format, code)).toMatch(advice);
  });

  test('the simulator runs', async () => {
    const code = `
      const { simulateMachine } = await import('@rsl/simulator');
      const command = () => ({ name: 'ping' });
      await simulateMachine(machine, { command, seeds: 1, durationMs: 100 });
      console.log('passed');`;
    expect(await runBundled(format, code)).toBe('passed\n');
  });
});

test.each([
  ['writer-thread', 'inline'],
  ['remote', 'thread'],
])('a bundle named %s.js does not run itself as a worker', async (name, isolation) => {
  const code = `await (await startNode({ ...options, isolation: '${isolation}' })).close();`;
  const output = await runBundled('esm', code, name);
  expect(output).toMatch(advice);
  expect(output).toMatch('is the program itself');
});
