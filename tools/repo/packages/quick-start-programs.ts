/** Copies the quick-start programs to a folder that has the packages installed, and runs them. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { freePortRange } from '../../cluster/ports.ts';
import { root, run } from './tarballs.ts';

/** How to run a program in the folder `cwd`: `executable ...args program`. */
export interface Launcher {
  readonly executable: string;
  readonly args: readonly string[];
  readonly cwd: string;
}

export const paths = ['quick-start', 'many-groups'].flatMap((folder) =>
  readdirSync(join(root, 'examples', folder))
    .filter((name) => name.endsWith('.mjs'))
    .map((name) => join(root, 'examples', folder, name)),
);

/** The READMEs show fixed ports, which may be in use here, so each is replaced with a free one. */
export async function copyPrograms(cwd: string): Promise<void> {
  const fixedPort = /(?<=127\.0\.0\.1:)[1-9]\d+/g;
  const freePorts = new Map<string, number>();
  for (const path of paths) {
    const code = readFileSync(path, 'utf8');
    for (const [port] of code.matchAll(fixedPort)) {
      if (!freePorts.has(port)) freePorts.set(port, await freePortRange(1));
    }
    const copy = code.replace(fixedPort, (port) => `${freePorts.get(port)}`);
    writeFileSync(join(cwd, basename(path)), copy);
  }
}

/** Follows the project README: runs the servers and the client, kills the servers, and repeats. */
export async function checkServersAndClient(
  { args, cwd, executable }: Launcher,
  expectedApples: readonly number[],
): Promise<void> {
  for (const apples of expectedApples) {
    const servers = ['1', '2', '3'].map((id) =>
      spawn(executable, [...args, 'server.mjs', id], {
        cwd,
        stdio: ['ignore', 'ignore', 'inherit'],
      }),
    );
    const exits = servers.map((server) => once(server, 'exit'));
    try {
      const output = run(executable, [...args, 'client.mjs'], cwd);
      assert.equal(output, `apples: ${apples}\npears: sold-out\n`);
    } finally {
      for (const server of servers) server.kill('SIGKILL');
    }
    for (const [, signal] of await Promise.all(exits)) assert.equal(signal, 'SIGKILL');
  }
}
