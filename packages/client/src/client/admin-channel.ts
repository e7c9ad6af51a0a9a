/** The client's end of a connection for `admin` requests. It never redirects or reconnects. */
import { RslError } from '@rsl/core';
import { type ClientConnection, frameError } from '@rsl/core/protocol';
import {
  type ClientMessage,
  clientProtocolVersion,
  encodeClientMessage,
  helloRequestNumber,
  readClientMessage,
} from '../protocol/client-messages.ts';
import { fromWireError } from '../protocol/wire-error.ts';
import { type CredentialOptions, checkCredentials } from './connection/check-credentials.ts';
import { isOtherProtocol } from './connection/replica-connection.ts';

interface AdminChannelOptions extends CredentialOptions {
  readonly address: string;
  readonly group: string;
  readonly timeoutMs: number;
  readonly memberIds?: readonly number[];
}

interface PendingReply {
  readonly resolve: (bytes: Uint8Array) => void;
  readonly reject: (error: Error) => void;
  readonly timer: NodeJS.Timeout;
}

/** Leaves time for the node's own timeout error to arrive, which says more. */
const replyGraceMs = 5_000;

export class AdminChannel {
  readonly #address: string;
  readonly #connection: ClientConnection;
  readonly #pending = new Map<number, PendingReply>();
  #lastNumber = helloRequestNumber;
  #isUp = false;
  #failure: Error | undefined;

  /** Resolves after the login. */
  static async open(options: AdminChannelOptions): Promise<AdminChannel> {
    checkCredentials([options.address], options);
    const channel = new AdminChannel(options);
    await channel.#awaitReply(helloRequestNumber, options.timeoutMs);
    return channel;
  }

  private constructor({ address, auth, connector, group, memberIds = [] }: AdminChannelOptions) {
    const version = clientProtocolVersion;
    const hello = {
      kind: 'hello',
      version,
      group,
      isForAdmin: true,
      ...(auth && { auth }),
    } as const;
    const events = {
      open: () => {
        const ids = memberIds.length === 0 ? [] : (this.#connection.memberIdsIn?.(group) ?? []);
        if (ids.length === 0 || ids.some((id) => memberIds.includes(id))) return this.#send(hello);
        const problem = `${address} has the certificate of replica ${ids.join(', ')}`;
        this.#fail(new RslError('RSL_CLIENT_REFUSED', `${problem}, which is not a member`));
      },
      frame: (bytes: Uint8Array) => this.#onMessage(readClientMessage(bytes)),
      drain() {},
      closed: (error?: Error) => this.#onLost(error?.message ?? 'it closed the connection', error),
    };
    this.#address = address;
    this.#connection = connector.connect(address, events, group);
  }

  request(operation: string, args: object, timeoutMs: number): Promise<Uint8Array> {
    if (this.#failure !== undefined) return Promise.reject(this.#failure);
    const number = ++this.#lastNumber;
    const bytes = Buffer.from(JSON.stringify(args));
    const reply = this.#awaitReply(number, timeoutMs + replyGraceMs);
    this.#send({ kind: 'request', number, timeoutMs, body: { what: 'admin', operation }, bytes });
    return reply;
  }

  close(): void {
    this.#fail(new RslError('RSL_CLOSED', `the connection to ${this.#address} was closed`));
  }

  #send(message: ClientMessage): void {
    try {
      if (!this.#connection.send(encodeClientMessage(message))) this.#onLost('it does not read');
    } catch (error) {
      if (!(error instanceof RangeError)) throw error;
      this.#onLost(error.message, error);
    }
  }

  #awaitReply(number: number, timeoutMs: number): Promise<Uint8Array> {
    return new Promise((resolve, reject) => {
      const timer = setTimeout(() => this.#onLost(`no reply within ${timeoutMs} ms`), timeoutMs);
      this.#pending.set(number, { resolve, reject, timer });
    });
  }

  #takePending(number: number): PendingReply {
    const pending = this.#pending.get(number);
    if (pending === undefined) throw frameError(`received a reply to unknown request ${number}`);
    this.#pending.delete(number);
    clearTimeout(pending.timer);
    return pending;
  }

  #onMessage(message: ClientMessage): void {
    if (message.kind === 'welcome') {
      this.#isUp = true;
      this.#takePending(helloRequestNumber).resolve(new Uint8Array(0));
    } else if (message.kind === 'refused') {
      this.#fail(new RslError('RSL_CLIENT_REFUSED', `${this.#address} is ${message.reason}`));
    } else if (message.kind === 'denied') {
      const error = fromWireError(message.error);
      if (this.#isUp) this.#takePending(message.number).reject(error);
      else this.#fail(error);
    } else if (message.kind === 'response' && this.#isUp) {
      this.#takePending(message.number).resolve(message.bytes);
    } else if (message.kind !== 'leader') throw frameError(`unexpected ${message.kind} message`);
  }

  #onLost(reason: string, cause?: Error): void {
    const message = `${this.#address}: ${reason.replace(`${this.#address}: `, '')}`;
    const loginCode = cause && isOtherProtocol(cause) ? 'RSL_CLIENT_REFUSED' : 'RSL_UNREACHABLE';
    const code = this.#isUp ? 'RSL_OUTCOME_UNKNOWN' : loginCode;
    this.#fail(new RslError(code, message, { cause }));
  }

  #fail(error: Error): void {
    this.#failure ??= error;
    this.#connection.close();
    for (const number of this.#pending.keys()) this.#takePending(number).reject(this.#failure);
  }
}
