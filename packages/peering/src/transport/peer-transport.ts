import { createHash } from 'node:crypto';
import { InvalidOptionError, type Limits, type ProcessContext } from '@rsl/core';
import type { LocalIdentity, Transport, TransportEvents } from '@rsl/core/protocol';
import { formatAddress, type HostPort } from '../address.ts';
import { tickMs } from '../connection/pause-tolerant-clock.ts';
import type { IncomingJoin } from '../link/channel.ts';
import { PeerEndpoint } from './peer-endpoint.ts';
import { groupBytesMax } from '../connection/framing.ts';
import type { RefusalReason } from '../connection/handshake.ts';
import { checkJoin, reportJoinRefused } from '../link/admission.ts';
import { isStoreId } from '../link/join-codec.ts';
import { LinkManager } from '../link/link-manager.ts';
import type { PeeringSettings } from '../options.ts';
import { PeerHandshakeHandler } from '../link/peer-handshake-handler.ts';
import { type TransportContext, createConnectionContext } from '../connection/context.ts';
import type { TransportBackend, PeerListener } from '../connection/transport-backend.ts';

/** What a transport between replicas is made of. */
export interface PeerTransportOptions {
  readonly listen: HostPort;
  readonly settings: PeeringSettings;
  readonly backend: TransportBackend;
}

/**
 * A transport between replicas, whatever carries its bytes: one listener, one link to each other
 * process, and for each group an endpoint, whose channels share the links.
 */
export class PeerTransport implements Transport {
  readonly #around: TransportContext;
  readonly #limits: Limits;
  readonly #neighbours: LinkManager;
  readonly #listener: PeerListener;
  readonly #endpoints = new Map<string, PeerEndpoint>();
  readonly #stopTicking: () => void;
  readonly #draw: number;
  #process = '';
  #address = '';
  #closing: Promise<void> | undefined;

  private constructor({ settings, backend }: PeerTransportOptions, context: ProcessContext) {
    const { clock, random, logger, limits } = context;
    const draw = random.nextInt(2 ** 48);
    let links = 0;
    this.#limits = limits;
    this.#draw = draw;
    this.#around = {
      ...createConnectionContext(settings, clock, logger),
      random,
      processId: () => this.#process,
      nextLinkNumber: () => (links += 1),
    };
    this.#neighbours = new LinkManager({ backend, context: this.#around, limits }, (offer) =>
      this.#offered(offer),
    );
    this.#listener = backend.createListener(
      this.#around,
      new PeerHandshakeHandler(this.#neighbours),
    );
    this.#stopTicking = clock.everyMs(tickMs, () => this.#tick());
  }

  /** RSL_LISTEN_FAILED if the address cannot be listened on. */
  static async open(parts: PeerTransportOptions, context: ProcessContext): Promise<PeerTransport> {
    const transport = new PeerTransport(parts, context);
    try {
      const address = formatAddress(await transport.#listener.listen(parts.listen));
      transport.#address = address;
      transport.#process = processName(address, transport.#draw);
      return transport;
    } catch (error) {
      transport.#stopTicking();
      throw error;
    }
  }

  get address(): string {
    return this.#address;
  }

  open(local: LocalIdentity, on: TransportEvents): PeerEndpoint {
    guardIdentity(local);
    const { group } = local;
    if (this.#closing !== undefined) throw new InvalidOptionError('group', 'transport is closed');
    if (this.#endpoints.has(group)) {
      throw new InvalidOptionError('group', `this transport already serves '${group}'`);
    }
    const endpoint = new PeerEndpoint({ ...local }, on, this.#limits, this.#neighbours, () => {
      this.#endpoints.delete(group);
    });
    this.#endpoints.set(group, endpoint);
    return endpoint;
  }

  /** What happened since it was opened, by name; see the README. */
  counters(): Readonly<Record<string, number>> {
    return { ...this.#around.counters.read(), ...this.#neighbours.linkDeps.backend.counters?.() };
  }

  close(): Promise<void> {
    this.#closing ??= this.#close();
    return this.#closing;
  }

  async #close(): Promise<void> {
    // The links first: they send what is queued on both lanes, and need no word of leaving.
    this.#neighbours.close();
    for (const endpoint of this.#endpoints.values()) endpoint.close();
    await Promise.all([this.#listener.close(), this.#around.sockets.waitUntilEmpty()]);
    this.#stopTicking();
  }

  /** A join goes to the endpoint of its group. */
  #offered(offer: IncomingJoin): void {
    const { group, link, peer } = offer;
    const endpoint = this.#endpoints.get(group);
    const fault: RefusalReason | undefined =
      endpoint === undefined ? 'no-such-group' : checkJoin(peer, endpoint.local);
    if (fault === undefined && endpoint !== undefined) {
      endpoint.onIncomingJoin(offer);
      return;
    }
    const reason = fault ?? 'no-such-group';
    reportJoinRefused({ group, ...peer }, link.votes.remote, reason, this.#around);
    link.refuse(offer, reason);
  }

  #tick(): void {
    const { time, sockets } = this.#around;
    time.tick();
    this.#listener.tick();
    this.#neighbours.tick();
    sockets.tick(time.nowMs);
  }
}

/** Of chance and of the address: two that drew alike are still two. */
function processName(address: string, draw: number): string {
  return createHash('sha256').update(`${address} ${draw}`).digest('hex').slice(0, 16);
}

function guardIdentity({ group, id, store, instance }: LocalIdentity): void {
  const bytes = Buffer.byteLength(group);
  if (bytes < 1 || bytes > groupBytesMax) {
    throw new InvalidOptionError('group', `must be 1 … ${groupBytesMax} bytes, not ${bytes}`);
  }
  if (!Number.isInteger(id) || id < 1 || id > 65_535) {
    throw new InvalidOptionError('self', `must be a whole number of 1 … 65535, not ${id}`);
  }
  if (!isStoreId(store)) {
    throw new InvalidOptionError('store', `must be 16 lower-case hex digits, not '${store}'`);
  }
  if (!Number.isFinite(instance)) {
    throw new InvalidOptionError('instance', `must be a finite number, not ${instance}`);
  }
}
