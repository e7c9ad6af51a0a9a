/** A replica failure that happens while the server is still starting. */
import { RslError } from '@rsl/core';
import { FakeReplica } from '@rsl/fixtures/server/fake-replica.ts';
import { expect, test, vi } from 'vitest';
import { KeyValueMachine } from '../src/key-value-machine.ts';
import { createProgram } from '../src/cli/program.ts';
import { startServer } from '../src/cli/start.ts';

const startReplica = vi.hoisted(() => vi.fn());

vi.mock('@rsl/core', async (load) => {
  return { ...(await load<object>()), startReplica };
});

/** Emits its failure once, in the turn after `fail`, to the listeners registered by then. */
class FailingReplica extends FakeReplica {
  fail(error: RslError): void {
    setImmediate(() => {
      if (this.listenerCount('error') > 0) this.emit('error', error);
      this.emit('stopped', { error });
    });
  }
}

test('the start fails if the replica stops before clients are served', async () => {
  startReplica.mockImplementation(async () => {
    const replica = new FailingReplica(new KeyValueMachine(1_000));
    replica.fail(new RslError('RSL_STORAGE_FAILED', 'the disk is gone'));
    return replica;
  });
  const args = ['--listen', '127.0.0.1:0', '--data', '/nowhere', '--log-level', 'silent'];
  // Resolving `localhost` delays listening until after the replica has stopped.
  args.push('--listen-rsl', 'localhost:0');
  const starting = createProgram({
    start: startServer,
    join: async () => {},
  }).parseAsync(['start', '--id', '1', '--client', 'localhost:0', ...args], { from: 'user' });
  await expect(starting).rejects.toMatchObject({ code: 'RSL_STORAGE_FAILED' });
});
