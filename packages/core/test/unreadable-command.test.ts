/** Tests that a client cannot crash the group with a command that the codec cannot decode. */
import { Cluster, until } from '@rsl/fixtures/core/cluster.ts';
import { defineMachine } from '@rsl/machine';
import { expect, onTestFinished, test, vi } from 'vitest';
import { MemoryClientNetwork } from '@rsl/testing';
import { LocalSessionRelay } from '../src/calls/sessions/session-relay.ts';
import type { ProposalTag } from '../src/proposals/proposal-ring.ts';
import { sessionIdOf } from '../src/sessions/session-key.ts';

test('rejects only the undecodable command of a call, and no replica stops', async () => {
  const doubler = defineMachine({
    state: () => ({}),
    commands: { double: (_, n: number) => 2 * n },
  });
  const { codec } = doubler.create();
  const double = (args: number): Uint8Array => codec.encodeCommand({ name: 'double', args });
  const clientNetwork = new MemoryClientNetwork();
  const cluster = await new Cluster({
    clientNetwork,
    machine: () => doubler.create(),
  }).createGroup();
  onTestFinished(() => cluster.close());
  const outcomes: unknown[] = [];
  // The name is intact, but the argument is missing.
  const unreadable = double(1).subarray(0, -1);
  // Stay on one replica: after a reconnect, the client would report the outcome as unknown.
  const client = cluster.client({ connectTo: 'any' });
  onTestFinished(() => client.close());
  client.proposeMany([double(1), unreadable, double(2)], {
    result: (i, result) => void (outcomes[i] = codec.decodeResult(result)),
    error: (i, { code, outcome }) => void (outcomes[i] = `${code} ${outcome}`),
  });
  const hasStopped = (): boolean =>
    [1, 2, 3].some((id) => cluster.replica(id).status().state === 'stopped');
  await until('all outcomes', () => outcomes.filter(Boolean).length === 3 || hasStopped());
  expect(outcomes).toEqual([2, 'RSL_COMMAND_UNREADABLE not-executed', 4]);
  expect(codec.decodeResult(await client.propose(double(3)))).toBe(6);
});

test('the relay proposes the commands around an undecodable one, but not that one', () => {
  const proposed: unknown[] = [];
  const api = {
    guardListener: (results: unknown) => results,
    proposeMany: (run: Uint8Array[], _results: unknown, _options: unknown, tag: ProposalTag) =>
      void proposed.push([tag.firstSessionSequence, ...run.map(([byte]) => byte)]),
  };
  const decodeCommand = ([byte]: Uint8Array): void => expect(byte).not.toBe(0);
  const relay = new LocalSessionRelay(api as never, { codec: { decodeCommand } }, {} as never);
  const range = { session: sessionIdOf({ slot: 1, offset: 0 }), firstSequence: 1, acknowledged: 0 };
  const commands = [7, 8, 0, 9].map((byte) => Uint8Array.of(byte));
  const error = vi.fn();
  relay.propose(range, commands, { result() {}, error });
  expect(proposed).toEqual([
    [1, 7, 8],
    [4, 9],
  ]);
  expect(error.mock.calls).toMatchObject([[2, { code: 'RSL_COMMAND_UNREADABLE' }]]);
});
