import { StorageError } from '@rsl/core';
import { expect, test, vi } from 'vitest';
import { backupActions } from '../src/backup/backup-actions.ts';
import { KeyValueMachine } from '../src/key-value-machine.ts';
import { membersActions } from '../src/members/members-actions.ts';
import { createProgram } from '../src/cli/program.ts';
import { startServer } from '../src/cli/start.ts';
import { snapshotActions } from '../src/snapshots/snapshot-actions.ts';
import { FakeReplica } from './fake-replica.ts';

type Listener = (event: { readonly error: Error }) => void;

const started = vi.hoisted(() => ({ replica: undefined as object | undefined }));

vi.mock('@rsl/core', async (load) => {
  return { ...(await load<object>()), startReplica: async () => started.replica };
});

/** It ends in the next turn, and says so once, to whoever listens by then. */
class EndingReplica extends FakeReplica {
  override on(event?: string, listener?: Listener): this {
    if (event === 'stopped') this.#listeners.push(listener as Listener);
    return this;
  }

  readonly #listeners: Listener[] = [];

  end(error: Error): void {
    setImmediate(() => {
      for (const listener of this.#listeners.splice(0)) listener({ error });
    });
  }
}

test('a replica that ends before clients are served ends the process', async () => {
  const exit = vi.spyOn(process, 'exit').mockReturnValue(undefined as never);
  const said = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  const replica = new EndingReplica(new KeyValueMachine(1_000));
  started.replica = replica;
  replica.end(new StorageError('RSL_STORAGE_FAILED', 'the disk is gone'));
  const inspecting = { inspectLog: async () => {}, inspectSnapshots: async () => {} };
  const others = { join: async () => {}, status: async () => {}, ...inspecting };
  const where = ['--listen', '127.0.0.1:0', '--data', '/nowhere', '--log-level', 'silent'];
  // To look up a name takes a while.
  await createProgram({
    start: startServer,
    ...others,
    ...membersActions,
    ...snapshotActions,
    ...backupActions,
  }).parseAsync(['start', '--id', '1', '--client', 'localhost:0', ...where], { from: 'user' });
  await vi.waitFor(() => expect(exit).toHaveBeenCalledWith(1), 20_000);
  expect(String(said.mock.calls[0]?.[0])).toContain('RSL_STORAGE_FAILED');
  vi.restoreAllMocks();
});
