/** Fixtures for the Transport conformance suite. */
import assert from 'node:assert/strict';
import { setTimeout as delay } from 'node:timers/promises';
import type { Addresses, Limits, ReplicaId, StoreId } from '@rsl/core';
import type {
  ConnectedPeer,
  Endpoint,
  Lane,
  LocalIdentity,
  PeerIdentity,
  Transport,
} from '@rsl/core/protocol';

/** A listening transport and its addresses. */
export interface TransportUnderTest {
  readonly transport: Transport;
  /** How peers reach the transport, for example `{ tcp: '127.0.0.1:7001' }`. */
  readonly addresses: Addresses;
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
export interface TestPeer {
  readonly local: LocalIdentity;
  readonly transport: Transport;
  readonly addresses: Addresses;
  readonly endpoint: Endpoint;
  readonly events: RecordedTransportEvent[];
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
    const { transport, addresses } = options?.runsOn ?? (await this.openTransport(options?.limits));
    this.#lastInstanceId += 1;
    const local: LocalIdentity = {
      group: identity.group ?? 'group',
      id: identity.id,
      store: identity.store ?? storeOf(identity.id),
      instance: identity.instance ?? this.#lastInstanceId,
    };
    const events: RecordedTransportEvent[] = [];
    // `slice` copies the frame, which the transport must deliver as a plain Uint8Array.
    const endpoint = transport.open(local, {
      frame: (peer, frame) => events.push({ kind: 'frame', peer, bytes: frame.slice() }),
      peer: (peer, up) => events.push({ kind: up ? 'up' : 'down', peer }),
      drain: (to) => events.push({ kind: 'drain', to }),
    });
    return { local, transport, addresses, endpoint, events };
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

/** Retries until the endpoint accepts `text` for sending, then waits for it to arrive. */
export async function sendAndAwaitDelivery(
  from: TestPeer,
  to: TestPeer,
  text: string,
  lane: Lane = 'votes',
): Promise<void> {
  const arrived = (): boolean =>
    framesReceivedBy(to, from.local.id).some((f) => textOf(f) === text);
  let queued = false;
  await waitUntil(() => {
    queued ||= from.endpoint.send(to.local.id, lane, [bytesOf(text)]);
    return queued && arrived();
  }, `'${text}' from ${from.local.id} arrives at ${to.local.id}`);
}

/** Lets time pass by exchanging frames between `a` and `b`, so that pending events can arrive. */
export async function runRoundTrips(a: TestPeer, b: TestPeer, times = 50): Promise<void> {
  for (let i = 0; i < times; i++) {
    await sendAndAwaitDelivery(a, b, `round trip ${i}`);
    await sendAndAwaitDelivery(b, a, `round trip ${i}`);
  }
}
