/**
 * One log must give the same outcomes on members with different histories and limits, or stop the
 * member without a result. A node records the outcomes of each slot, and a start that replays the
 * log fails with RSL_REPLAY_MISMATCH if they differ. So each history writes a log, and other
 * members replay it from slot 1.
 */
import fs from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { install as installPackages, run, uses } from '@rsl/fixtures/node/popular-packages.ts';
import { TestApp } from '@rsl/fixtures/node/test-app.ts';
import { expect, test } from 'vitest';
import { root } from '../../packages/tarballs.ts';
import { counterInModule, type Program, programs } from '../history-programs.ts';
import { describeMissingMicromamba, install, runtimes } from '../install.ts';

const stages = ['0', '1', '2'];
const largeStack = '--stack-size=4000';

/** The arguments of each process that writes a part of the log. */
const histories: Record<string, string[][]> = {
  warm: [stages],
  restarting: stages.map((stage) => [stage, 'snapshot']),
  loading: [stages.flatMap((stage) => [stage, 'snapshot'])],
};

/** Returns the oldest and the newest tested Node, unless that is the running one. */
function otherNodes(): string[] {
  const nodes = runtimes.filter(({ name }) => name === 'node');
  return nodes
    .filter(({ version }, i) => i % (nodes.length - 1) === 0 && version !== process.versions.node)
    .map(install);
}

class Members {
  readonly #folder: string;

  static async create({ files, needs }: Program): Promise<Members> {
    const app = new TestApp();
    const zod = createRequire(import.meta.url).resolve('zod/package.json');
    app.link('node_modules/zod', dirname(zod));
    app.link('node_modules/@rsl/state-sqlite', join(root, 'packages/state-sqlite'));
    const folder =
      needs === 'packages' ? await installPackages(app, Object.keys(uses)) : app.folder;
    const main = fs.readFileSync(join(import.meta.dirname, '../programs/history.mjs'), 'utf8');
    app.write({ ...files(), 'history.mjs': main }, folder);
    return new Members(folder);
  }

  private constructor(folder: string) {
    this.#folder = folder;
  }

  /** Resolves with the result of the program's query, or with `stopped`. */
  async #run([node = '', ...flags]: string[], dataDir: string, args: string[] = []) {
    try {
      await run(this.#folder, node, ...flags, 'history.mjs', dataDir, ...args);
    } catch (error) {
      if (/reached a limit of this process|heap out of memory/.test(String(error)))
        return 'stopped';
      throw error;
    }
    return fs.readFileSync(join(this.#folder, `${dataDir}.result`), 'utf8');
  }

  async write(history: string): Promise<string> {
    let result = '';
    for (const args of histories[history] ?? []) {
      result = await this.#run([process.execPath, largeStack], history, args);
      expect(result, history).not.toBe('stopped');
    }
    return result;
  }

  replay(history: string, command = [process.execPath, largeStack]): Promise<string> {
    const dataDir = join(this.#folder, history);
    // Keep only the log and the code. The marker would count the stops of different members.
    for (const name of fs.readdirSync(dataDir))
      if (/^(snapshots|state\.sqlite|executing-slot)/.test(name))
        fs.rmSync(join(dataDir, name), { recursive: true });
    return this.#run(command, history);
  }
}

test.for(Object.entries(programs))(
  'members with different histories get the same outcomes, or stop: %s',
  async ([, program], { skip }) => {
    const reason = describeMissingMicromamba();
    if (reason !== undefined) skip(reason);
    const members = await Members.create(program);
    for (const history of ['restarting', 'loading']) {
      const result = await members.write(history);
      expect(await members.replay(history), history).toBe(result);
    }
    const result = await members.write('warm');
    // The popular packages take 40 MB for each evaluation, of which a replay holds up to three.
    const smallHeapMb = program.needs === 'packages' ? 192 : 128;
    const others: [name: string, ...command: string[]][] = [
      ['the default stack', process.execPath],
      ['a small stack', process.execPath, '--stack-size=250'],
      ['a small heap', process.execPath, `--max-old-space-size=${smallHeapMb}`],
      ...otherNodes().map((node): [string, string] => ['another Node', node]),
    ];
    for (const [name, ...command] of others) {
      const expected = program.stops?.includes(name) ? 'stopped' : result;
      expect.soft(await members.replay('warm', command), command.join(' ')).toBe(expected);
    }
  },
);

test('a result that depends on the history is noticed', async () => {
  const members = await Members.create(counterInModule);
  await members.write('restarting');
  await expect(members.replay('restarting')).rejects.toThrow('RSL_REPLAY_MISMATCH');
});
