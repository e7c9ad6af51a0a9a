/** Applies RSL's TLS certificates and checks to other protocols, such as the Redis protocol. */
import type { Socket } from 'node:net';
import { ConnectError, type Logger } from '@rsl/core';
import { type ClientIdentity, resolveLogger, systemClock } from '@rsl/core/protocol';
import {
  describeDialError,
  describeDialTimeout,
  formatAddress,
  lingerMs,
  parseNumericOptions,
  PauseTolerantClock,
  peeringRanges,
  tickMs,
} from '@rsl/peering';
import type { HostPort } from '../address.ts';
import { SecurityOptions } from '../security-options.ts';
import { findClientIdentity } from './identity.ts';
import type { TlsControl, TlsOptions } from './api.ts';
import { dialMember, explainTlsError } from './dial.ts';
import { type ReadySocket, TlsHandshakes } from './handshakes.ts';
import { describeTlsRefusal } from './refusals.ts';
import { checkBySelfHandshake } from './self-handshake.ts';
import { parseTlsOptions } from './settings.ts';

/** Options for {@link tlsAcceptor}. */
export interface TlsAcceptorOptions {
  readonly tls: TlsOptions;
  /** The name of the group. A client's certificate must identify it as a client of this group. */
  readonly group: string;
  /**
   * This member's ID. If set, the acceptor checks that peers would accept `tls.cert` for this ID,
   * and logs an error otherwise.
   */
  readonly id?: number | undefined;
  /** Defaults to a logger that writes warnings to stderr. */
  readonly logger?: Logger;
  /**
   * The maximum number of pending handshakes, and also the maximum number of refused connections
   * that are still closing. Defaults to 1024.
   */
  readonly handshakesMax?: number;
  /** Time allowed from `accept` to the end of the handshake. Defaults to 5000. */
  readonly handshakeTimeoutMs?: number;
  /** Also accepts the certificates of the group's members. Defaults to false. */
  readonly acceptsMembers?: boolean;
  /** Formats the reply to a refused client. Defaults to the description followed by CR LF. */
  readonly formatRefusal?: (description: string) => string;
}

/** A connection that a {@link TlsAcceptor} has accepted. */
export interface AcceptedConnection {
  /**
   * The socket to use from now on. Read from it with a `data` listener. The acceptor destroys the
   * socket if the client's certificate expires or is no longer accepted after `reloadTls`.
   */
  readonly socket: Socket;
  /** The client's identity. Undefined if it presented no certificate or connected in plaintext. */
  readonly identity: ClientIdentity | undefined;
  readonly isEncrypted: boolean;
  /**
   * With `acceptsMembers`, the member IDs that the certificate has in the group. They need not be
   * in the group's current configuration.
   */
  readonly memberIds: readonly number[];
}

/** Secures the sockets of clients that a `net.Server` has accepted. */
export interface TlsAcceptor extends TlsControl {
  /**
   * Runs the handshake on a socket that has not been read from. Calls `onAccepted` on success.
   * Otherwise logs the reason and closes the socket.
   */
  accept(socket: Socket, onAccepted: (connection: AcceptedConnection) => void): void;
  /** Closes the sockets that have not been accepted yet, and stops the acceptor's timer. */
  close(): void;
}

/** How long a refused client has to read the reply before its socket is destroyed. */
const refusalLingerMs = 4 * lingerMs;

const acceptorRanges = {
  handshakesMax: { default: 1_024, min: 1, max: 65_536 },
  handshakeTimeoutMs: peeringRanges.handshakeTimeoutMs,
};

/** Creates an acceptor for the clients of one group. Throws RSL_INVALID_OPTION. */
export function tlsAcceptor(options: TlsAcceptorOptions): TlsAcceptor {
  const nonNumericOptions = ['tls', 'group', 'id', 'logger', 'formatRefusal', 'acceptsMembers'];
  const limits = parseNumericOptions(acceptorRanges, {}, options, nonNumericOptions);
  const { formatRefusal = (text) => `${text}\r\n`, group } = options;
  const logger = resolveLogger(options.logger);
  const acceptsMembers = options.acceptsMembers === true;
  const security = new SecurityOptions({ tls: options.tls }, 'server');
  const tls = security.openTls({ clock: systemClock, logger });
  const ownProblem =
    options.id === undefined ? undefined : tls.findOwnIdentityProblem(group, options.id);
  if (ownProblem !== undefined) logger.error({ event: 'tls-own-certificate', group }, ownProblem);
  const time = new PauseTolerantClock(systemClock);
  const handshakes = new TlsHandshakes(tls, { ...limits, time, count: () => {} });
  const refused = new Set<Socket>();
  const timer = setInterval(() => {
    for (const part of [time, tls, handshakes]) part.tick();
  }, tickMs).unref();
  const refuse = (socket: ReadySocket, reply: string): void => {
    if (refused.size >= limits.handshakesMax) {
      socket.destroy();
      return;
    }
    refused.add(socket);
    socket.once('close', () => refused.delete(socket));
    // Drain the input. Closing with unread data would reset the connection and could lose the
    // reply.
    socket.resume().end(reply);
    setTimeout(() => socket.destroy(), refusalLingerMs).unref();
  };
  return {
    ...security.control,
    accept(raw, onAccepted) {
      const { remoteAddress: host = 'unknown', remotePort: port = 0 } = raw;
      handshakes.add(raw, formatAddress({ host, port }), (socket) => {
        const { security: session } = socket;
        const memberIds = acceptsMembers ? session.memberIdsIn(group) : [];
        const isMember = memberIds.length > 0;
        const problem = isMember ? session.checkConnection() : session.checkClient(group);
        session.isClient = true;
        if (problem === undefined) {
          const { isEncrypted } = session;
          return onAccepted({
            socket,
            identity: findClientIdentity(session.identities, group),
            isEncrypted,
            memberIds,
          });
        }
        tls.report('refused', session.remote, problem);
        refuse(socket, formatRefusal(describeTlsRefusal(problem.reason)));
      });
    },
    close() {
      clearInterval(timer);
      handshakes.close();
      for (const socket of refused) socket.destroy();
    },
  };
}

/**
 * Rejects with RSL_INVALID_OPTION if `tls` is invalid, or if OpenSSL would refuse its certificate
 * between members, for example because of its key usage. A transport checks this when it opens.
 */
export async function checkMemberTls(tls: TlsOptions): Promise<void> {
  await checkBySelfHandshake(parseTlsOptions(tls, 'member', Date.now()), 'member');
}

/** Options for {@link dialTls}. */
export interface DialTlsOptions {
  /** The TLS options. `mode` is ignored: the connection always uses TLS. */
  readonly tls: TlsOptions;
  /** The group that the server must be a member of. Undefined allows any group. */
  readonly group: string | undefined;
  /** Defaults to a logger that writes warnings to stderr. */
  readonly logger?: Logger;
  /** Time allowed for connecting and the handshake. Defaults to 5000. */
  readonly handshakeTimeoutMs?: number;
}

/**
 * Connects to a {@link tlsAcceptor}, and verifies that it holds the certificate of a member.
 * `memberIds` of the returned socket lists the IDs in that certificate. Rejects with
 * RSL_INVALID_OPTION or RSL_CONNECT_FAILED. If the acceptor refuses our certificate, it sends the
 * reason as the first data on the socket.
 */
export async function dialTls(
  target: HostPort,
  options: DialTlsOptions,
): Promise<Socket & { readonly memberIds: readonly number[] }> {
  const { group, handshakeTimeoutMs = 5_000 } = options;
  const logger = resolveLogger(options.logger);
  const security = new SecurityOptions({ tls: options.tls }, 'client');
  const tls = security.openTls({ clock: systemClock, logger });
  const remote = formatAddress(target);
  let timer: NodeJS.Timeout | undefined;
  return new Promise<Socket & { readonly memberIds: readonly number[] }>((resolve, reject) => {
    const fail = (cause?: Error): void => {
      const { description, reason } = describeDialError(cause && explainTlsError(cause));
      reject(new ConnectError(remote, reason, description, { cause }));
    };
    const dial = { target, remote, group, sendsRefusalReason: false, onRefused: fail };
    const socket = dialMember(tls, {
      ...dial,
      onSecured: (session) =>
        resolve(Object.assign(socket, { memberIds: session.memberIdsIn(group) })),
    });
    socket.on('error', fail).once('close', () => fail());
    timer = setTimeout(() => {
      const phase = socket.connecting ? 'connecting' : 'tls';
      const { description, reason } = describeDialTimeout(phase, handshakeTimeoutMs);
      reject(new ConnectError(remote, reason, description));
      socket.destroy();
    }, handshakeTimeoutMs);
  }).finally(() => clearTimeout(timer));
}
