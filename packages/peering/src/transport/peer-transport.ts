/**
 * A transport between replicas over TCP or RDMA. It has one listener, one link (a pair of
 * connections) to each other process, and one endpoint per group. The endpoints share the links.
 */
import crypto from 'node:crypto';
import { InvalidOptionError } from '@rsl/core';
import {
  checkInteger,
  type LocalIdentity,
  type ProcessContext,
  type Transport,
  type TransportEvents,
} from '@rsl/core/protocol';
import { formatAddress, type HostPort } from '../address.ts';
import type { Connection } from '../connection/connection.ts';
import { escapeText } from '../connection/dial-failure.ts';
import { tickMs } from '../connection/pause-tolerant-clock.ts';
import { closeUnusedResolver } from '../host-lookup.ts';
import type { IncomingJoin } from '../link/channel.ts';
import { PeerEndpoint } from './peer-endpoint.ts';
import { groupNameBytesMax } from '../connection/framing.ts';
import { checkCertificate, checkJoin, reportJoinRefused } from '../link/admission.ts';
import { processIdOf } from '../connection/handshake.ts';
import { isStoreId, undisclosedResponder } from '../link/join-codec.ts';
import { LinkManager } from '../link/link-manager.ts';
import type { PeeringSettings } from '../options.ts';
import { PeerHandshakeHandler } from '../link/peer-handshake-handler.ts';
import { type TransportContext, createConnectionContext } from '../connection/context.ts';
import type { TransportBackend, PeerListener } from '../connection/transport-backend.ts';

export interface PeerTransportOptions {
  readonly listen: HostPort;
  readonly settings: PeeringSettings;
  readonly backend: TransportBackend;
}

/** Implements `Transport` on top of a `TransportBackend`. */
export class PeerTransport implements Transport {
  readonly #context: TransportContext;
  readonly #links: LinkManager;
  readonly #listener: PeerListener;
  readonly #endpoints = new Map<string, PeerEndpoint>();
  readonly #stopTicking: () => void;
  #address = '';
  #closing: Promise<void> | undefined;

  private constructor({ settings, backend }: PeerTransportOptions, processContext: ProcessContext) {
    const { clock, random, logger, limits } = processContext;
    let linkCount = 0;
    // The secret proves this process's identity to peers. It must not come from `random`, which may
    // be seeded and therefore predictable.
    const processSecret = crypto.randomBytes(8).toString('hex');
    const context: TransportContext = {
      ...createConnectionContext(settings, clock, logger),
      random,
      processSecret,
      processId: processIdOf(processSecret),
      groupCount: () => this.#endpoints.size,
      nextLinkNumber: () => (linkCount += 1),
    };
    this.#context = context;
    this.#links = new LinkManager({ backend, context, limits }, (join) => this.#routeJoin(join));
    const handler = new PeerHandshakeHandler(this.#links, (from) => this.#warnOfOtherGroup(from));
    this.#listener = backend.createListener(context, handler);
    this.#stopTicking = clock.everyMs(tickMs, () => this.#tick());
  }

  /** Creates a listening transport. Rejects with RSL_LISTEN_FAILED if binding the address fails. */
  static async open(
    options: PeerTransportOptions,
    context: ProcessContext,
  ): Promise<PeerTransport> {
    const transport = new PeerTransport(options, context);
    try {
      transport.#address = formatAddress(await transport.#listener.listen(options.listen));
      return transport;
    } catch (error) {
      transport.#stopTicking();
      throw error;
    }
  }

  get address(): string {
    return this.#address;
  }

  open(local: LocalIdentity, events: TransportEvents): PeerEndpoint {
    validateIdentity(local);
    const { group } = local;
    if (this.#closing !== undefined) throw new InvalidOptionError('group', 'transport is closed');
    if (this.#endpoints.has(group)) {
      throw new InvalidOptionError('group', `this transport already serves '${group}'`);
    }
    this.#links.linkDeps.backend.checkGroup?.(group, local.id);
    const endpoint = new PeerEndpoint({ ...local }, events, this.#links, () => {
      this.#endpoints.delete(group);
    });
    this.#endpoints.set(group, endpoint);
    return endpoint;
  }

  /** Cumulative counters, listed in the README of @rsl/transport-tcp. */
  counters(): Readonly<Record<string, number>> {
    return { ...this.#context.counters.read(), ...this.#links.linkDeps.backend.counters?.() };
  }

  /** Reopens the links that use outdated TLS settings, one at a time. */
  renewLinks(): Promise<void> {
    return this.#links.tlsRenewal.start();
  }

  close(): Promise<void> {
    this.#closing ??= this.#close();
    return this.#closing;
  }

  async #close(): Promise<void> {
    // Close the links first, so that they flush their queued data before the endpoints discard it.
    this.#links.close();
    for (const endpoint of this.#endpoints.values()) endpoint.close();
    await Promise.all([this.#listener.close(), this.#context.sockets.waitUntilEmpty()]);
    this.#stopTicking();
    await closeUnusedResolver();
  }

  /** Routes a join (a peer's request to use a link for one group) to that group's endpoint. */
  #routeJoin(join: IncomingJoin): void {
    const { group, link, peer } = join;
    const connection = link.votesLane;
    // Check the certificate first, so that an impostor learns nothing about our groups and cannot
    // disturb the real replica.
    const problem = checkCertificate(connection, group, peer.id, this.#context);
    if (problem !== undefined) return link.refuse(join, problem.reason);
    const endpoint = this.#endpoints.get(group);
    const refusal = endpoint && checkJoin(peer, endpoint.local);
    if (refusal === undefined && endpoint !== undefined) {
      endpoint.onIncomingJoin(join);
      return;
    }
    const reason = refusal ?? 'no-such-group';
    // The refusal names one of our replicas, to help the peer diagnose a wrong address.
    const local = (endpoint ?? this.#endpoints.values().next().value)?.local;
    const responder = local && {
      groupCount: this.#endpoints.size,
      group: local.group,
      id: local.id,
    };
    reportJoinRefused({ group, ...peer }, connection.remote, reason, this.#context, responder);
    // Anyone who knows a group's name can try to join that group. Reveal the name of another group
    // only over an admitted link, that is, a link that a known peer already uses.
    if (link.isAdmitted || responder === undefined) return link.refuse(join, reason, responder);
    if (endpoint === undefined) return link.refuse(join, reason, undisclosedResponder);
    link.refuse(join, reason, { ...responder, groupCount: 1 }); // Hide how many groups we serve.
  }

  /**
   * Warns if a peer's certificate belongs to none of our groups. Such a peer rejects our
   * certificate and never sends a join, so `#routeJoin` has no chance to log the mismatch.
   */
  #warnOfOtherGroup({ remote, security }: Connection): void {
    let detail: string | undefined;
    for (const group of this.#endpoints.keys()) {
      const problem = security?.checkMember(group);
      if (problem === undefined) return;
      detail ??= problem.detail;
    }
    if (detail === undefined) return;
    const message = `${remote} is not a member of a group in this process: ${escapeText(detail)}`;
    const key = `${security?.fingerprint} other-group`;
    this.#context.untrustedPeerLog.writeLimited('warn', key, { remote }, message);
  }

  #tick(): void {
    const { time, sockets } = this.#context;
    time.tick();
    this.#listener.tick();
    this.#links.tick();
    sockets.tick(time.nowMs);
  }
}

function validateIdentity({ group, id, store, instance }: LocalIdentity): void {
  const bytes = Buffer.byteLength(group);
  if (bytes < 1 || bytes > groupNameBytesMax) {
    throw new InvalidOptionError(
      'group',
      `must be 1 to ${groupNameBytesMax} bytes long, got ${bytes}`,
    );
  }
  checkInteger('self', id, 1, 65_535);
  if (!isStoreId(store)) {
    throw new InvalidOptionError('store', `must be 16 lowercase hex digits, got '${store}'`);
  }
  if (!Number.isFinite(instance)) {
    throw new InvalidOptionError('instance', `must be a finite number, got ${instance}`);
  }
}
