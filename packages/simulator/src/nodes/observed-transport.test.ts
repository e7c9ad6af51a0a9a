/** Tests that a withheld frame reaches the node only under the identity of its sender. */
import type { Factory } from '@rsl/core';
import type { PeerIdentity, Transport, TransportEvents } from '@rsl/core/protocol';
import { expect, test } from 'vitest';
import { ObservedTransport } from './observed-transport.ts';

const sender = { id: 2, store: 'aaaaaaaaaaaaaaaa', instance: 1 };

/** Delays a frame until its sender has restarted with `store`. Returns the stores that it names. */
async function deliverAfterRestart(store: string): Promise<string[]> {
  const observed = new ObservedTransport();
  const withheld: [PeerIdentity, Uint8Array][] = [];
  const received: string[] = [];
  let network!: TransportEvents;
  const open = (_local: unknown, events: TransportEvents) => {
    network = events;
    return { send: () => true, setPeers() {} };
  };
  const factory = { open: async () => ({ open }) } as unknown as Factory<Transport>;
  const admit = (from: PeerIdentity, frame: Uint8Array): boolean => {
    withheld.push([from, frame]);
    return false;
  };
  const observedFactory = observed.observe(factory, { beforeSend() {}, sent() {}, admit });
  const transport = await observedFactory.open(undefined as never);
  transport.open(
    { group: 'test', id: 1, store: 'cccccccccccccccc', instance: 1 },
    { frame: (from) => void received.push(from.store), peer() {}, drain() {} },
  );

  network.peer(sender, true);
  network.frame(sender, Uint8Array.of(1));
  network.peer(sender, false);
  network.peer({ id: sender.id, store, instance: 2 }, true);
  expect(withheld).toHaveLength(1);
  for (const [from, frame] of withheld) observed.deliver(from, frame);
  return received;
}

test('delivers a withheld frame after its sender restarts with the same store', async () => {
  expect(await deliverAfterRestart(sender.store)).toEqual([sender.store]);
});

test('loses a withheld frame if its sender comes back with another store', async () => {
  expect(await deliverAfterRestart('bbbbbbbbbbbbbbbb')).toEqual([]);
});
