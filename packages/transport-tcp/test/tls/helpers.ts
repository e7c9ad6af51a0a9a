/** Certificates and connections for the tests of TLS. */
import { X509Certificate } from 'node:crypto';
import { type ConnectionOptions, connect, type TLSSocket } from 'node:tls';
import {
  type ClientRequest,
  createAuthority,
  issueClientCertificate,
  issueMemberCertificate,
  type MemberRequest,
} from '@rsl/certificates';
import type { ClientConnection } from '@rsl/core/protocol';
import { onTestFinished } from 'vitest';
import { type TcpConnectorOptions, tcpConnector } from '../../src/index.ts';
import { RecordingConnection } from '../client-helpers.ts';
import { type LogLine, recordingLogger } from '../context.ts';
import { until } from '../peer-helpers.ts';

export const authority = await createAuthority();
export const otherAuthority = await createAuthority();

export const memberTls = (id: number, request: Partial<MemberRequest> = {}, issuer = authority) =>
  issueMemberCertificate(issuer, { group: 'test', id, ...request });

export const clientTls = (request: Partial<ClientRequest> = {}, issuer = authority) =>
  issueClientCertificate(issuer, { group: 'test', name: 'app', role: 'read-write', ...request });

export const expiredPeriod = { notBefore: new Date(2020, 0), notAfter: new Date(2021, 0) };

export const fingerprintOf = ({ cert }: { readonly cert: string }): string =>
  new X509Certificate(cert).fingerprint256;

export const untilLogged = (lines: readonly LogLine[], pattern: RegExp): Promise<void> =>
  until(
    () => lines.some(({ level, message }) => level !== 'debug' && pattern.test(message)),
    `${pattern} is logged`,
  );

/** A TLS socket that checks nothing, and can present certificates that our options refuse. */
export class RawTlsClient {
  readonly socket: TLSSocket;
  received = Buffer.alloc(0);
  isClosed = false;

  constructor(address: string, options: ConnectionOptions = {}) {
    const port = Number(address.split(':').at(-1));
    this.socket = connect({ host: '127.0.0.1', port, rejectUnauthorized: false, ...options });
    this.socket.on('data', (bytes: Buffer) => {
      this.received = Buffer.concat([this.received, bytes]);
    });
    this.socket.on('error', () => {});
    this.socket.on('close', () => {
      this.isClosed = true;
    });
    onTestFinished(() => void this.socket.destroy());
  }

  /** Sends `bytes`, and returns everything received once that is at least `length` bytes. */
  async exchange(bytes: Uint8Array, length: number): Promise<Buffer> {
    this.socket.write(bytes);
    await until(() => this.received.length >= length || this.isClosed, 'the reply has arrived');
    return this.received;
  }
}

/** Dials as a client of the group `test`, and waits until the attempt succeeds or fails. */
export async function dialClient(address: string, options: TcpConnectorOptions) {
  const connector = tcpConnector({ logger: recordingLogger([]), ...options });
  const client = new RecordingConnection();
  const connection: ClientConnection = connector.connect(address, client.on, 'test');
  client.connection = connection;
  onTestFinished(() => connection.close());
  await until(() => client.events.length > 0, 'the attempt has ended');
  return Object.assign(client, { connector });
}
