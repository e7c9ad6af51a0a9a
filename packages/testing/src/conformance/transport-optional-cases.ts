/** Conformance cases for the optional methods of `Endpoint`. A transport without them passes. */
import assert from 'node:assert/strict';
import { MiB } from './case.ts';
import {
  bytesOf,
  connectAll,
  defineCase,
  isConnectedTo,
  sendAndAwaitDelivery,
  textsReceivedBy,
  type TransportCase,
  waitUntil,
  waitUntilConnected,
} from './transport-fixture.ts';

export const transportOptionalCases: readonly TransportCase[] = [
  defineCase('flush does not discard the queued frames', async (fixture) => {
    const [one, two] = await fixture.connectPair();
    await waitUntil(() => {
      one.endpoint.send(2, 'votes', [bytesOf('flushed')]);
      one.endpoint.flush?.();
      return textsReceivedBy(two).includes('flushed');
    }, 'a flushed frame arrives');
  }),
  defineCase('partialFrameBytes is 0 when no frame is arriving', async (fixture) => {
    const [one, two] = await fixture.connectPair();
    if (two.endpoint.partialFrameBytes === undefined) return;
    await sendAndAwaitDelivery(one, two, [new Uint8Array(MiB)], 'bulk');
    await waitUntil(() => two.endpoint.partialFrameBytes?.(1) === 0, 'the count returns to 0');
    assert.equal(two.endpoint.partialFrameBytes(3), 0);
  }),
  defineCase('connectionOf identifies a connection while the peer is up', async (fixture) => {
    const [one, two] = await fixture.connectPair();
    if (one.endpoint.connectionOf === undefined) return;
    let atEvent: object | undefined;
    one.hooks.onEvent = ({ kind }) => {
      if (kind === 'up') atEvent = one.endpoint.connectionOf?.(3);
    };
    const three = await fixture.openPeer({ id: 3 });
    connectAll(one, two, three);
    await waitUntilConnected(one, three);
    assert.notEqual(atEvent, undefined);
    assert.ok(one.endpoint.connectionOf(3) === atEvent, 'the object changed');
    assert.ok(one.endpoint.connectionOf(2) !== atEvent, 'two processes have the same object');
    three.endpoint.close();
    await waitUntil(() => !isConnectedTo(one, 3), 'the peer is down');
    assert.equal(one.endpoint.connectionOf(3), undefined);
  }),
  defineCase(
    'lastError and connectionFailures describe only a peer that is down',
    async (fixture) => {
      const [one, two] = await fixture.connectPair();
      const { endpoint } = one;
      const assertNoFailure = (id: number): void => {
        assert.equal(endpoint.lastError?.(id), undefined);
        assert.equal(endpoint.connectionFailures?.(id), undefined);
      };
      assertNoFailure(2);
      assertNoFailure(3);
      two.endpoint.close();
      await waitUntil(() => !isConnectedTo(one, 2), 'the peer is down');
      if (endpoint.connectionFailures !== undefined) {
        await waitUntil(() => endpoint.connectionFailures?.(2) !== undefined, 'a failure counts');
        const failures = endpoint.connectionFailures(2);
        assert.ok(failures && failures.count >= 1 && failures.lastAgeMs >= 0, 'invalid figures');
      }
      if (endpoint.lastError !== undefined)
        await waitUntil(() => Boolean(endpoint.lastError?.(2)), 'lastError gives a reason');
      await waitUntilConnected(one, await fixture.openPeer({ id: 2 }, { runsOn: two }));
      assertNoFailure(2);
    },
  ),
];
