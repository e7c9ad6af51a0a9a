/**
 * The HTTP server for `--admin`. It adds TLS and connection limits to the handler of @rsl/admin.
 * Each stage of a connection has a `SocketPool`, which limits how many sockets may be in that stage
 * (`guestsMax`) and for how long (`guestMsMax`). Once a connection has logged in, it uses other
 * pools and another rate limiter, so that connections without credentials cannot displace it.
 */
import { once } from 'node:events';
import * as http from 'node:http';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import type { AdminUser } from '@rsl/admin';
import type { Logger } from '@rsl/core';
import { listenError } from '@rsl/core/protocol';
import {
  type AcceptedConnection,
  bindOptionsOf,
  descriptorBudget,
  formatAddress,
  type HostPort,
  isFromOtherAccount,
  type TlsAcceptor,
} from '@rsl/transport-tcp';
import { SocketPool } from '../connection/guest-pool.ts';
import { principalOf, plaintextConnectionFields, unrestricted } from '../security/access-level.ts';
import { RefusalLog } from '../security/refusal-log.ts';
import type { ServerSecurity } from '../security/server-security.ts';
import { PacedSocket } from './paced-socket.ts';
import { Pacer } from './pacer.ts';

export const adminLimits = {
  /** Applies separately to the connections that await a handshake, a request and a response. */
  connectionsMax: 128,
  /** The limit on logged-in connections whose file descriptors are reserved for the replica. */
  reservedDescriptorsMax: 16,
  requestsPerSecond: 200,
  handshakesPerSecond: 50,
  headerBytesMax: 16 * 1024,
  /** The time allowed for the next request's headers to arrive. This is also the idle timeout. */
  requestTimeoutMs: 10_000,
  /** The time allowed for a response to a guest. `/readyz` takes up to 20 s in a slow group. */
  guestResponseTimeoutMs: 25_000,
  /** The time allowed for a response to a user. Saving a large snapshot takes minutes. */
  responseTimeoutMs: 600_000,
};

/** The limits that a set of connections share. */
interface Allowance {
  readonly pacer: Pacer;
  readonly awaitingRequest: SocketPool;
  readonly awaitingResponse: SocketPool;
}

interface Connection extends AcceptedConnection {
  readonly stream: PacedSocket;
  allowance: Allowance;
  pendingResponses: number;
  /**
   * `stream.bytesRead` when the last response ended, or undefined before the first response. Any
   * further bytes belong to a new request.
   */
  bytesReadAtLastResponse: number | undefined;
  lastRequest?: http.IncomingMessage;
  /** The response to invalid input, held here until the earlier requests have been answered. */
  refusal?: string;
}

type Security = Pick<
  ServerSecurity,
  'allowPlaintext' | 'createAcceptorWithOptionalCerts' | 'tls' | 'users'
>;

export class AdminServer {
  /**
   * The request handler. It is `starting` until the replica has replayed its log, and `stopping`
   * during shutdown. In these two states, only `/livez` succeeds.
   */
  handler: http.RequestListener | 'starting' | 'stopping' = 'starting';
  readonly #listener = createServer({
    noDelay: true,
    allowHalfOpen: true,
    // Detects a client that vanishes while it waits for a slow response.
    keepAlive: true,
    keepAliveInitialDelay: adminLimits.requestTimeoutMs,
  });
  readonly #http: http.Server;
  readonly #handshakePacer = new Pacer(adminLimits.handshakesPerSecond);
  /** Each connection is stored under two keys: its socket and the stream that wraps the socket. */
  readonly #connections = new WeakMap<Duplex, Connection>();
  readonly #awaitingHandshake: SocketPool;
  /** The allowances of the connections that have not logged in, and of those that have. */
  readonly #guests: Allowance;
  readonly #users: Allowance;
  readonly #usersInReserve: SocketPool;
  readonly #security: Security;
  readonly #tls: TlsAcceptor | undefined;
  readonly #refusals: RefusalLog;
  readonly #limits: typeof adminLimits;

  constructor(security: Security, logger: Logger, limits = adminLimits) {
    const { connectionsMax: guestsMax, requestTimeoutMs, responseTimeoutMs } = limits;
    this.#security = security;
    this.#limits = limits;
    this.#refusals = new RefusalLog(logger);
    this.#tls = security.createAcceptorWithOptionalCerts({
      handshakesMax: limits.connectionsMax,
      formatRefusal: (description) => formatResponse(403, `TLS: ${description}.`),
    });
    this.#awaitingHandshake = new SocketPool(
      { guestsMax, guestMsMax: requestTimeoutMs },
      (socket, reason) => {
        this.#refusals.add('unauthenticated-client-closed', {
          remote: socket.remoteAddress,
          reason,
        });
        socket.destroy();
      },
    );
    this.#guests = this.#createAllowance(limits.guestResponseTimeoutMs);
    this.#users = this.#createAllowance(responseTimeoutMs);
    this.#usersInReserve = this.#createPool(limits.reservedDescriptorsMax, responseTimeoutMs);
    // This class, rather than Node, refuses CONNECT and bad Host or Expect headers. Node's refusals
    // have no message, and would be neither logged nor counted in `pendingResponses`.
    this.#http = http.createServer({
      maxHeaderSize: limits.headerBytesMax,
      requireHostHeader: false,
    });
    for (const event of ['request', 'checkExpectation'] as const)
      this.#http.on(event, (request, response) => this.#onRequest(request, response));
    this.#http.on('connect', (_, stream) =>
      this.#refuse(this.#connectionOf(stream), 405, 'The method CONNECT is not supported.'),
    );
    this.#http.on('clientError', (error, stream) => this.#onMalformed(error, stream));
    this.#listener.on('connection', (socket) => {
      const remote = socket.remoteAddress;
      descriptorBudget.track(socket, () => this.#refusals.add('too-many-open-files', { remote }));
      if (this.#tls === undefined) this.#accept({ socket, ...plaintextConnectionFields });
      else this.#queueHandshake(socket, this.#tls);
    });
  }

  /** Resolves with the bound address. Rejects with RSL_LISTEN_FAILED. */
  async listen({ host, port }: HostPort): Promise<string> {
    // `exclusive` keeps `node:cluster` from sharing or closing the port.
    const listener = this.#listener.listen({ ...bindOptionsOf(host), port, exclusive: true });
    await once(listener, 'listening').catch((error: Error) => {
      throw listenError(formatAddress({ host, port }), error);
    });
    listener.on('error', (error) => this.#refusals.add('accept-failed', { error: error.message }));
    return formatAddress({ host, port: (listener.address() as AddressInfo).port });
  }

  urlAt(address: string): string {
    return `${this.#tls === undefined ? 'http' : 'https'}://${address}/`;
  }

  /** Stops accepting connections. Open connections remain until they time out. */
  close(): void {
    this.#listener.close();
    this.#tls?.close();
  }

  /**
   * Identifies the user of a request that has no password, by the same rules as the Redis port.
   * Returns undefined if the caller is anonymous, or is a replica rather than a user.
   */
  readonly authenticate = ({ socket }: http.IncomingMessage): AdminUser | undefined => {
    const { level, name } = principalOf(this.#connectionOf(socket), this.#security.users);
    const isUser = level !== 'anyone' && level !== 'member';
    return isUser ? { name, role: level } : undefined;
  };

  /** The handler calls this for each request whose sender it has identified. */
  readonly onAuthenticated = ({ socket }: http.IncomingMessage): void =>
    this.#logIn(this.#connectionOf(socket));

  #logIn(connection: Connection): void {
    const { allowance, socket, stream } = connection;
    if (allowance === this.#users || stream.destroyed) return;
    leaveStage(connection);
    connection.allowance = this.#users;
    stream.switchTo(this.#users.pacer);
    this.#updateStage(connection);
    descriptorBudget.protect(socket);
    if (!descriptorBudget.isInReserve(socket)) return;
    stream.once('close', () => this.#usersInReserve.delete(socket));
    this.#usersInReserve.add(socket);
  }

  #createAllowance(responseTimeoutMs: number): Allowance {
    const { connectionsMax, requestsPerSecond, requestTimeoutMs } = this.#limits;
    return {
      pacer: new Pacer(requestsPerSecond),
      awaitingRequest: this.#createPool(connectionsMax, requestTimeoutMs),
      awaitingResponse: this.#createPool(connectionsMax, responseTimeoutMs),
    };
  }

  #createPool(guestsMax: number, guestMsMax: number): SocketPool {
    return new SocketPool({ guestsMax, guestMsMax }, (socket) => this.#expel(socket));
  }

  #connectionOf(socket: Duplex): Connection {
    return this.#connections.get(socket) as Connection;
  }

  /**
   * Queues a TLS handshake. Handshakes are rate-limited, because each takes milliseconds of CPU.
   */
  #queueHandshake(socket: Socket, tls: TlsAcceptor): void {
    const host = socket.remoteAddress;
    const start = (): void => {
      this.#awaitingHandshake.delete(socket);
      if (socket.readable) tls.accept(socket, (accepted) => this.#accept(accepted));
      else socket.destroy();
    };
    socket.on('error', () => socket.destroy());
    socket.once('close', () => {
      this.#awaitingHandshake.delete(socket);
      this.#handshakePacer.cancel(host, start);
    });
    this.#awaitingHandshake.add(socket);
    this.#handshakePacer.request(host, start);
  }

  #accept(accepted: AcceptedConnection): void {
    const { socket } = accepted;
    const stream = new PacedSocket(socket, this.#guests.pacer);
    const connection = {
      ...accepted,
      stream,
      allowance: this.#guests,
      pendingResponses: 0,
      bytesReadAtLastResponse: undefined,
    };
    this.#connections.set(socket, connection).set(stream, connection);
    this.#http.emit('connection', stream);
    socket.on('end', () => this.#endIfAnswered(connection));
    stream.on('data', () => this.#endIfAnswered(connection));
    stream.on('close', () => this.#updateStage(connection));
    if (accepted.identity?.role === undefined) this.#updateStage(connection);
    else this.#logIn(connection);
  }

  /**
   * Ends the connection if the client has sent invalid input or has closed its sending side, but
   * only after its earlier requests have been answered.
   */
  #endIfAnswered({ lastRequest, pendingResponses, refusal, socket, stream }: Connection): void {
    if (!stream.writable) return;
    // If the invalid input is in a request's body, the refusal is the response to that request.
    const refusedRequests = lastRequest?.complete === false ? 1 : 0;
    if (refusal !== undefined && pendingResponses <= refusedRequests) stream.end(refusal);
    else if (socket.readableEnded && pendingResponses === 0 && !stream.hasInput) stream.end();
  }

  #updateStage(connection: Connection): void {
    const { allowance, pendingResponses, socket, stream } = connection;
    leaveStage(connection);
    if (stream.destroyed) return;
    (pendingResponses === 0 ? allowance.awaitingRequest : allowance.awaitingResponse).add(socket);
  }

  #onRequest(request: http.IncomingMessage, response: http.ServerResponse): void {
    const connection = this.#connectionOf(request.socket);
    const { identity, isEncrypted, stream } = connection;
    const [path = ''] = (request.url ?? '').split('?');
    const { authorization, expect = '100-continue', host } = request.headers;
    if (authorization !== undefined) this.#guests.awaitingResponse.markLoggingIn(connection.socket);
    connection.lastRequest = request;
    connection.pendingResponses++;
    this.#updateStage(connection);
    response.once('close', () => {
      connection.pendingResponses--;
      connection.bytesReadAtLastResponse = stream.bytesRead;
      this.#updateStage(connection);
      this.#endIfAnswered(connection);
      const { statusCode: status } = response;
      // Do not log a whole URL, which may contain a password.
      const loggedPath = path.startsWith('/') ? path.slice(0, 100) : undefined;
      if (status >= 400 && status < 500) this.#logRefusal(connection, status, loggedPath);
    });
    const reply = (status: number, message: string): void => {
      response.writeHead(status, { 'content-type': 'application/json', connection: 'close' });
      response.end(formatBody(message));
    };
    const { handler } = this;
    // The TLS handshake allows clients without a certificate, because health probes have none.
    // Enforce the certificate requirement here for all other paths.
    const lacksCertificate =
      isEncrypted && identity === undefined && this.#security.tls?.requiresClientCertificate;
    const isProbe = path === '/livez' || path === '/readyz';
    const { allowPlaintext, users } = this.#security;
    const isPrivate = !allowPlaintext && principalOf(connection, users) === unrestricted;
    if (lacksCertificate === true && !isProbe)
      reply(401, 'Present a client certificate; `rsl-server certs` creates one.');
    else if (connection.pendingResponses > pipelinedRequestsMax)
      reply(429, `More than ${pipelinedRequestsMax} requests are pipelined.`);
    else if (host === undefined && request.httpVersion === '1.1') reply(400, 'Send a Host header.');
    else if (expect.toLowerCase() !== '100-continue')
      reply(417, 'The Expect header may only be 100-continue.');
    else if (typeof handler !== 'function')
      reply(path === '/livez' ? 200 : 503, `The server is ${handler}.`);
    else if (isProbe || !isPrivate) handler(request, response);
    else {
      this.#guests.awaitingResponse.markLoggingIn(connection.socket);
      stream.holdDuring(isFromOtherAccount(connection.socket)).then(
        (isOther) => (isOther ? reply(403, otherAccountMessage) : handler(request, response)),
        (error: Error) => reply(503, error.message),
      );
    }
  }

  #onMalformed({ code }: NodeJS.ErrnoException, stream: Duplex): void {
    const connection = this.#connectionOf(stream);
    const expected = connection.isEncrypted ? 'HTTP/1.1' : 'HTTP/1.1 without TLS';
    if (code === 'HPE_HEADER_OVERFLOW')
      this.#refuse(connection, 431, `The headers exceed ${this.#limits.headerBytesMax} bytes.`);
    else this.#refuse(connection, 400, `The request is not valid ${expected} (${code}).`);
  }

  /** Closes a connection that has timed out or was evicted to make room for another. */
  #expel(socket: Socket): void {
    const connection = this.#connectionOf(socket);
    const { bytesReadAtLastResponse, pendingResponses, stream } = connection;
    const { connectionsMax, requestTimeoutMs } = this.#limits;
    const isIdleAfterResponse = stream.bytesRead === bytesReadAtLastResponse;
    const crowded = `more than ${connectionsMax} connections were waiting`;
    if (pendingResponses > 0) {
      const outcome = 'The request may still take effect.';
      const message = `The response took too long, or ${crowded}. ${outcome}`;
      this.#logRefusal(connection, 503);
      if (stream.writable) stream.end(formatResponse(503, message));
    } else if (!isIdleAfterResponse) {
      const late = `The request did not arrive within ${requestTimeoutMs} ms`;
      this.#refuse(connection, 408, `${late}, or ${crowded}.`);
    }
    // Close immediately. The socket has left its pool, so no limit or timeout applies to it now.
    stream.destroy();
  }

  #refuse(connection: Connection, status: number, message: string): void {
    if (!connection.stream.writable || connection.refusal !== undefined) return;
    this.#logRefusal(connection, status);
    connection.refusal = formatResponse(status, message);
    this.#endIfAnswered(connection);
  }

  #logRefusal({ stream }: Connection, status: number, path?: string): void {
    const event = status === 401 || status === 403 ? 'admin-denied' : 'admin-bad-request';
    this.#refusals.add(event, { remote: stream.remoteAddress, status, path });
  }
}

function leaveStage({ allowance, socket }: Connection): void {
  allowance.awaitingRequest.delete(socket);
  allowance.awaitingResponse.delete(socket);
}

/**
 * The maximum number of pipelined requests per connection. Responses are sent in order, so each one
 * stays in memory until the earlier responses have been sent.
 */
const pipelinedRequestsMax = 4;

const otherAccountMessage =
  "Without TLS or a login, only the server's account and root may use this port. " +
  'Start the server with --users-file, --tls-cert or --allow-plaintext.';

const formatBody = (message: string): string => `${JSON.stringify({ message })}\n`;

/** Formats a raw HTTP response, to be written directly to a connection. */
function formatResponse(status: number, message: string): string {
  const body = formatBody(message);
  return (
    `HTTP/1.1 ${status} ${http.STATUS_CODES[status]}\r\nconnection: close\r\n` +
    `content-type: application/json\r\ncontent-length: ${Buffer.byteLength(body)}\r\n\r\n${body}`
  );
}
