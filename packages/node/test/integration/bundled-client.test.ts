/** Calls a node through a minified bundle of the client, which has its own copy of each class. */
import { mkdtempSync, rmSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import * as unbundled from '@rsl/client';
import { errorCodes, RslError } from '@rsl/core';
import { freePort } from '@rsl/fixtures/free-port.ts';
import { ApplicationError, defineMachine, silentLogger, startNode } from '@rsl/node';
import { build } from 'esbuild';
import { expect, onTestFinished, test } from 'vitest';
import { z } from 'zod';

const machine = defineMachine({
  state: () => ({ total: 0 }),
  schemas: { add: z.number() },
  commands: {
    add: (state, amount) => (state.total += amount),
    refuse() {
      throw new ApplicationError('refused', 'not today');
    },
  },
});

function createFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'rsl-bundle-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  return folder;
}

/** Returns the exports of the bundle, and the packages whose code is in it. */
async function bundle<Exports>(contents: string, extension: 'cjs' | 'mjs') {
  const outfile = join(createFolder(), `bundle.${extension}`);
  const { metafile } = await build({
    stdin: { contents, resolveDir: import.meta.dirname },
    outfile,
    format: extension === 'cjs' ? 'cjs' : 'esm',
    bundle: true,
    minify: true,
    metafile: true,
    platform: 'node',
    conditions: ['@rsl/source'],
    define: { CONTRACTS: 'false' },
    logLevel: 'silent',
  });
  const files = Object.values(metafile.outputs).flatMap(({ inputs }) => Object.keys(inputs));
  const exports: Exports =
    extension === 'cjs'
      ? createRequire(import.meta.url)(outfile)
      : await import(pathToFileURL(outfile).href);
  return { exports, files };
}

test.each([
  ['@rsl/client', 'mjs'],
  ['@rsl/client', 'cjs'],
  ['@rsl/node', 'mjs'],
] as const)('connect from %s works in a bundle.%s without the server', async (name, extension) => {
  const names = 'ApplicationError, connect, InvalidArgumentError, isRslError';
  const contents = `export { ${names} } from '${name}';`;
  const { exports: bundled, files } = await bundle<typeof unbundled>(contents, extension);
  expect(files).toContainEqual(expect.stringMatching(/client\/src\/connect\.ts$/));
  const serverFile = /esbuild|(log-file|snapshot|config-change)\/src\/|\/releases\/bundle\//;
  expect(files.filter((file) => serverFile.test(file))).toEqual([]);

  const address = `127.0.0.1:${await freePort()}`;
  const options = { id: 1, members: { 1: address }, dataDir: createFolder() };
  await using node = await startNode({ ...options, machine, logger: silentLogger });
  await node.createGroup();
  // The machine belongs to the unbundled copy of @rsl/core.
  await using client = bundled.connect({ addresses: [address], machine });
  expect(await client.commands.add(2)).toBe(2);
  const refused: unknown = await client.commands.refuse().catch((error) => error);
  const invalid: unknown = await client.commands.add('two' as never).catch((error) => error);
  for (const copy of [bundled, unbundled]) {
    expect(refused).toBeInstanceOf(copy.ApplicationError);
    expect(copy.isRslError(refused)).toBe(false);
    expect(copy.isRslError(invalid, 'RSL_INVALID_ARGUMENT')).toBe(true);
    expect(invalid).toBeInstanceOf(copy.InvalidArgumentError);
  }
});

test('each minified error class recognizes exactly its errors from another copy', async () => {
  const { exports } = await bundle<Record<string, typeof Error>>(
    "export * from '@rsl/core'; export * from '@rsl/core/protocol';",
    'mjs',
  );
  const entries = Object.entries(errorCodes);
  const classNames = entries.flatMap(([, entry]) => entry.class ?? []);
  expect(classNames).toContain('OverloadedError');
  for (const [code, entry] of entries) {
    const error = new RslError(code as keyof typeof errorCodes, 'message');
    const matches = classNames.filter((name) => error instanceof (exports[name] ?? Error));
    expect(matches).toEqual(entry.class === undefined ? [] : [entry.class]);
  }
});
