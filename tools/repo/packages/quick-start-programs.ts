/** Copies the quick-start programs to a folder that has the packages installed, and runs them. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { hangTimeoutMs } from '../../cluster/deadline.ts';
import { createPortReplacer } from '../../cluster/ports.ts';
import { root, run } from './tarballs.ts';

/** How to run a program in the folder `cwd`: `executable ...args program`. */
export interface Launcher {
  readonly executable: string;
  readonly args: readonly string[];
  readonly cwd: string;
}

export const listScripts = (checkout: string): string[] =>
  ['quick-start', 'many-groups'].flatMap((folder) =>
    readdirSync(join(checkout, 'examples', folder))
      .filter((name) => name.endsWith('.mjs'))
      .map((name) => join(checkout, 'examples', folder, name)),
  );

/** All other example scripts are programs that check their own results. */
const parts = new Set([
  'blocker.mjs',
  'client.mjs',
  'counters.mjs',
  'local-group.mjs',
  'server.mjs',
  'stock.mjs',
]);

export const isSelfChecking = (name: string): boolean => !parts.has(name);

/** Removes the warnings about elapsed time, which any program may get on a busy machine. */
export const withoutSlowWarnings = (output: string): string =>
  output.replaceAll(/^.* rsl warning .*(\(slow=|a watch reads too much).*\n/gm, '');

/** The READMEs show fixed ports, which may be in use here, so each is replaced with a free one. */
export async function copyPrograms(cwd: string, checkout = root): Promise<void> {
  const paths = listScripts(checkout);
  const files = new Map(paths.map((path) => [basename(path), readFileSync(path, 'utf8')]));
  const replacePorts = await createPortReplacer(files.values());
  for (const [name, code] of files) writeFileSync(join(cwd, name), replacePorts(code));
}

/** Follows the project README: runs the servers and the client, kills the servers, and repeats. */
export async function checkServersAndClient(
  { args, cwd, executable }: Launcher,
  expectedApples: readonly number[],
): Promise<void> {
  for (const apples of expectedApples) {
    const create = existsSync(join(cwd, 'data')) ? [] : ['create-group'];
    const servers = [['1'], ['2'], ['3', ...create]].map((words) =>
      spawn(executable, [...args, 'server.mjs', ...words], {
        cwd,
        stdio: ['ignore', 'pipe', 'inherit'],
        timeout: hangTimeoutMs,
      }),
    );
    const exits = servers.map((server) => once(server, 'exit'));
    try {
      // A server prints a line once it leads. On a busy machine, the client would time out sooner.
      await Promise.race([...servers.map(({ stdout }) => once(stdout, 'data')), ...exits]);
      const output = run(executable, [...args, 'client.mjs'], cwd);
      assert.equal(output, `apples: ${apples}\npears: sold-out\n`);
    } finally {
      for (const server of servers) server.kill('SIGKILL');
    }
    for (const [, signal] of await Promise.all(exits)) assert.equal(signal, 'SIGKILL');
  }
}
