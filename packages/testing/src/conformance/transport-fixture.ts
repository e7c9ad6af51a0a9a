/** Fixtures for the Transport conformance suite. */
import assert from 'node:assert/strict';
import { setTimeout as delay } from 'node:timers/promises';
import { isUint8Array } from 'node:util/types';
import type { Addresses, Limits, ReplicaId, StoreId } from '@rsl/core';
import type {
  ConnectedPeer,
  Endpoint,
  Lane,
  LocalIdentity,
  PeerIdentity,
  Transport,
} from '@rsl/core/protocol';
import type { ConformanceCase } from './case.ts';

/** A listening transport and its addresses. */
export interface TransportUnderTest {
  readonly transport: Transport;
  /** How peers reach the transport, for example `{ tcp: '127.0.0.1:7001' }`. */
  readonly addresses: Addresses;
  /**
   * Set this if the transport promises more than `Transport` requires: on a healthy network, it
   * never loses or duplicates a frame, and never drops a connection. The cases then check that too,
   * instead of resending frames. Defaults to false.
   */
  readonly isReliable?: boolean;
}

/**
 * Opens a transport. All transports of one test case must be able to reach each other. `limits`
 * overrides the defaults. The test case closes every transport that it opens.
 *
 * `guestTimeoutMs` is how long a peer that is not listed in `setPeers` may stay connected. It only
 * speeds up the test case, so a factory may ignore it.
 */
export type TransportFactory = (
  limits?: Partial<Limits>,
  guestTimeoutMs?: number,
) => Promise<TransportUnderTest>;

export type RecordedTransportEvent =
  | { readonly kind: 'up' | 'down'; readonly peer: ConnectedPeer }
  | { readonly kind: 'frame'; readonly peer: PeerIdentity; readonly bytes: Uint8Array }
  | { readonly kind: 'drain'; readonly to: ReplicaId };

/** One replica's endpoint on a transport, with a record of its events. */
export interface TestPeer extends TransportUnderTest {
  readonly local: LocalIdentity;
  readonly endpoint: Endpoint;
  readonly events: RecordedTransportEvent[];
  /** Runs inside the transport's event handler, after the event is recorded. */
  readonly hooks: { onEvent?: (event: RecordedTransportEvent) => void };
}

/** A peer's identity. `store` is the ID of its log, and `instance` changes at every restart. */
export interface TestPeerOptions {
  readonly group?: string;
  readonly id: ReplicaId;
  readonly store?: StoreId;
  readonly instance?: number;
}

const timeoutMs = 20_000;
/**
 * After this many turns, `waitUntil` lets the process block. A process that spins on a busy machine
 * takes a whole time slice from the threads that carry its traffic, at every round trip.
 */
const busyTurnsMax = 20;

export const yieldToEventLoop = (): Promise<void> =>
  new Promise((resolve) => setImmediate(resolve));

/** Polls until `condition` holds. The deadline is long enough that only a bug exceeds it. */
export async function waitUntil(condition: () => boolean, description: string): Promise<void> {
  const deadlineMs = performance.now() + timeoutMs;
  for (let turns = 0; !condition(); turns += 1) {
    assert.ok(performance.now() < deadlineMs, `timed out after ${timeoutMs} ms: ${description}`);
    await (turns < busyTurnsMax ? yieldToEventLoop() : delay(1));
  }
}

/** Opens transports and peers for one test case, and closes them when the test case ends. */
export class TransportFixture {
  readonly #open: TransportFactory;
  readonly #transports: Transport[] = [];
  readonly #peers: TestPeer[] = [];
  #hasOnlyPlainFrames = true;
  #lastInstanceId = 0;

  constructor(open: TransportFactory) {
    this.#open = open;
  }

  async openTransport(
    limits?: Partial<Limits>,
    guestTimeoutMs?: number,
  ): Promise<TransportUnderTest> {
    const opened = await this.#open(limits, guestTimeoutMs);
    this.#transports.push(opened.transport);
    return opened;
  }

  /** Opens an endpoint on the transport `options.runsOn`, or on a new transport by default. */
  async openPeer(
    identity: TestPeerOptions,
    options?: { readonly limits?: Partial<Limits>; readonly runsOn?: TransportUnderTest },
  ): Promise<TestPeer> {
    const {
      transport,
      addresses,
      isReliable = false,
    } = options?.runsOn ?? (await this.openTransport(options?.limits));
    this.#lastInstanceId += 1;
    const local: LocalIdentity = {
      group: identity.group ?? 'group',
      id: identity.id,
      store: identity.store ?? storeOf(identity.id),
      instance: identity.instance ?? this.#lastInstanceId,
    };
    const events: RecordedTransportEvent[] = [];
    const hooks: TestPeer['hooks'] = {};
    const record = (event: RecordedTransportEvent): void => {
      events.push(event);
      hooks.onEvent?.(event);
    };
    const endpoint = transport.open(local, {
      frame: ({ id, store }, frame) => {
        if (Buffer.isBuffer(frame) || !isUint8Array(frame)) this.#hasOnlyPlainFrames = false;
        record({ kind: 'frame', peer: { id, store }, bytes: new Uint8Array(frame) });
      },
      peer: ({ id, store, instance }, up) =>
        record({ kind: up ? 'up' : 'down', peer: { id, store, instance } }),
      drain: (to) => record({ kind: 'drain', to }),
    });
    const peer = { local, transport, addresses, isReliable, endpoint, events, hooks };
    this.#peers.push(peer);
    return peer;
  }

  /** Checks the rules that hold for the events of every test case. */
  checkEvents(): void {
    assert.ok(this.#hasOnlyPlainFrames, 'a frame must be a plain Uint8Array, never a Buffer');
    for (const { events } of this.#peers) {
      const connected = new Map<ReplicaId, ConnectedPeer>();
      for (const event of events) {
        if (event.kind === 'drain') continue;
        const { id, store } = event.peer;
        const known = connected.get(id);
        if (event.kind === 'frame') {
          assert.ok(known !== undefined, `received a frame from peer ${id}, which is down`);
          assert.equal(store, known.store, `a frame from peer ${id} has the wrong store ID`);
        } else if (event.kind === 'up') {
          assert.equal(known, undefined, `peer ${id} went up twice in a row`);
          connected.set(id, event.peer);
        } else {
          assert.deepEqual(event.peer, known, `a down event of peer ${id} matches no up event`);
          connected.delete(id);
        }
      }
    }
  }

  async connectPair(
    limits?: Partial<Limits>,
    guestTimeoutMs?: number,
  ): Promise<readonly [TestPeer, TestPeer]> {
    const open = async (id: number): Promise<TestPeer> =>
      this.openPeer({ id }, { runsOn: await this.openTransport(limits, guestTimeoutMs) });
    const [a, b] = [await open(1), await open(2)];
    connectAll(a, b);
    await waitUntilConnected(a, b);
    return [a, b];
  }

  async close(): Promise<void> {
    await Promise.all(this.#transports.map((transport) => transport.close()));
  }
}

/** One of the `transportCases`. */
export type TransportCase = ConformanceCase<TransportFactory>;

export function defineCase(
  name: string,
  body: (fixture: TransportFixture) => Promise<void>,
): TransportCase {
  return {
    name,
    async run(open) {
      const fixture = new TransportFixture(open);
      try {
        await body(fixture);
        fixture.checkEvents();
      } finally {
        await fixture.close();
      }
    },
  };
}

export const bothLanes = ['votes', 'bulk'] as const;

export const countEvents = ({ events }: TestPeer, kind: RecordedTransportEvent['kind']): number =>
  events.filter((event) => event.kind === kind).length;

export const storeOf = (id: ReplicaId): StoreId => id.toString(16).padStart(16, '0');

export function connectAll(...peers: readonly TestPeer[]): void {
  for (const peer of peers) setPeers(peer, ...peers.filter((other) => other !== peer));
}

export function setPeers(peer: TestPeer, ...others: readonly TestPeer[]): void {
  peer.endpoint.setPeers(others.map(({ local, addresses }) => ({ id: local.id, addresses })));
}

export function isConnectedTo(peer: TestPeer, id: ReplicaId): boolean {
  const last = peer.events.findLast(
    (event) => (event.kind === 'up' || event.kind === 'down') && event.peer.id === id,
  );
  return last?.kind === 'up';
}

export async function waitUntilConnected(a: TestPeer, b: TestPeer): Promise<void> {
  await waitUntil(
    () => isConnectedTo(a, b.local.id) && isConnectedTo(b, a.local.id),
    `${a.local.id} and ${b.local.id} are connected`,
  );
}

export function framesReceivedBy(peer: TestPeer, from?: ReplicaId): Uint8Array[] {
  return peer.events.flatMap((event) =>
    event.kind === 'frame' && (from === undefined || event.peer.id === from) ? [event.bytes] : [],
  );
}

export const bytesOf = (text: string): Uint8Array => new TextEncoder().encode(text);
export const textOf = (bytes: Uint8Array): string => new TextDecoder().decode(bytes);

export function numberedFrame(n: number): Uint8Array {
  return bytesOf(String(n).padStart(8, '0'));
}

export function frameNumberOf(frame: Uint8Array): number {
  return Number(textOf(frame.subarray(0, 8)));
}

/** Returns the texts of the frames in order of arrival, without the duplicates that are allowed. */
export function textsReceivedBy(peer: TestPeer): string[] {
  const texts = framesReceivedBy(peer).map(textOf);
  return peer.isReliable ? texts : [...new Set(texts)];
}

/**
 * Sends a frame, given as a text or as parts, and waits for it to arrive. Like a replica, sends the
 * frame again if the endpoint refuses it or may have lost it.
 */
export async function sendAndAwaitDelivery(
  from: TestPeer,
  to: TestPeer,
  content: string | readonly Uint8Array[],
  lane: Lane = 'votes',
): Promise<void> {
  const parts = typeof content === 'string' ? [bytesOf(content)] : content;
  const frame = Buffer.concat(parts);
  const earlierCount = framesReceivedBy(to, from.local.id).length;
  let resendAfterMs = from.isReliable ? Infinity : 20;
  let sendAtMs = 0;
  await waitUntil(() => {
    const received = framesReceivedBy(to, from.local.id).slice(earlierCount);
    if (received.some((bytes) => frame.equals(bytes))) return true;
    if (performance.now() >= sendAtMs && from.endpoint.send(to.local.id, lane, parts)) {
      sendAtMs = performance.now() + resendAfterMs;
      resendAfterMs *= 1.5;
    }
    return false;
  }, `a frame of ${frame.length} bytes from ${from.local.id} arrives intact at ${to.local.id}`);
}

/** Lets time pass by exchanging frames between `a` and `b`, so that pending events can arrive. */
export async function runRoundTrips(a: TestPeer, b: TestPeer, times = 50): Promise<void> {
  for (let i = 0; i < times; i++) {
    await sendAndAwaitDelivery(a, b, `round trip ${i}`);
    await sendAndAwaitDelivery(b, a, `round trip ${i}`);
  }
}
