/** Resends a client's requests (all calls except commands) until they are answered or time out. */
import {
  AbortedError,
  NotLeaderError,
  OverloadedError,
  RslError,
  SlotNotReachedError,
} from '../errors/errors.ts';
import type {
  ClientResponse,
  ClientRequest,
  RequestDenied,
  RequestBody,
} from './client-messages.ts';
import { fromWireError } from './wire-error.ts';

interface PendingRequest {
  readonly request: Omit<ClientRequest, 'timeoutMs'>;
  readonly deadlineMs: number;
  readonly resolve: (response: ClientResponse) => void;
  readonly reject: (error: RslError) => void;
  readonly cleanUp: () => void;
  isSent: boolean;
}

const retryableCodes = new Set(['RSL_CLOSED', 'RSL_NOT_LEADER', 'RSL_OVERLOADED']);

export class PendingRequests {
  readonly #pendingMax: number;
  readonly #pending = new Map<number, PendingRequest>();
  #lastRequestNumber = 0;

  constructor(pendingMax: number) {
    this.#pendingMax = pendingMax;
  }

  get count(): number {
    return this.#pending.size;
  }

  get hasInFlight(): boolean {
    for (const { isSent } of this.#pending.values()) if (isSent) return true;
    return false;
  }

  add(
    body: RequestBody,
    bytes: Uint8Array,
    deadlineMs: number,
    signal?: AbortSignal,
  ): Promise<ClientResponse> {
    return new Promise((resolve, reject) => {
      if (signal?.aborted) throw new AbortedError(signal.reason);
      if (this.#pending.size >= this.#pendingMax) {
        const message = `too many pending requests (pendingRequestsMax = ${this.#pendingMax})`;
        throw new OverloadedError('pendingRequestsMax', `${message}; retry with backoff`);
      }
      this.#lastRequestNumber = (this.#lastRequestNumber % (2 ** 32 - 1)) + 1;
      const number = this.#lastRequestNumber;
      const onAbort = (): void => this.#fail(number, new AbortedError(signal?.reason));
      signal?.addEventListener('abort', onAbort, { once: true });
      const cleanUp = (): void => signal?.removeEventListener('abort', onAbort);
      const request = { kind: 'request', number, body, bytes } as const;
      this.#pending.set(number, { request, deadlineMs, resolve, reject, cleanUp, isSent: false });
    });
  }

  /** Sends unsent requests until `send` returns false. */
  pump(nowMs: number, send: (request: ClientRequest) => boolean): void {
    for (const [number, pending] of this.#pending) {
      if (pending.isSent) continue;
      const timeoutMs = Math.max(1, Math.ceil(pending.deadlineMs - nowMs));
      try {
        if (!send({ ...pending.request, timeoutMs })) return;
        pending.isSent = true;
      } catch (error) {
        if (!(error instanceof RangeError)) throw error;
        const message = `the request is too large for this connection: ${error.message}`;
        this.#fail(number, new RslError('RSL_COMMAND_TOO_LARGE', 'not-executed', message));
      }
    }
  }

  /** Marks every request as unsent, so that it is resent on the new connection. */
  requeueAll(): void {
    for (const pending of this.#pending.values()) pending.isSent = false;
  }

  onResponse(response: ClientResponse): void {
    this.#remove(response.number)?.resolve(response);
  }

  /** Returns true if the request will be retried, in which case the caller should back off. */
  onDenied({ number, error }: RequestDenied): boolean {
    const pending = this.#pending.get(number);
    if (pending === undefined) return false;
    if (retryableCodes.has(error.code)) {
      pending.isSent = false;
      return true;
    }
    this.#fail(number, fromWireError(error));
    return false;
  }

  /** Fails overdue requests. `cause` is the connection error, if the client is disconnected. */
  expire(nowMs: number, cause?: Error): void {
    for (const [number, { request, deadlineMs }] of this.#pending) {
      if (deadlineMs <= nowMs) this.#fail(number, timeoutError(request.body, cause));
    }
  }

  failAll(error: RslError): void {
    for (const number of this.#pending.keys()) this.#fail(number, error);
  }

  #fail(number: number, error: RslError): void {
    this.#remove(number)?.reject(error);
  }

  #remove(number: number): PendingRequest | undefined {
    const pending = this.#pending.get(number);
    this.#pending.delete(number);
    pending?.cleanUp();
    return pending;
  }
}

function timeoutError(body: RequestBody, cause: Error | undefined): RslError {
  const options = cause === undefined ? undefined : { cause };
  if ('level' in body && typeof body.level === 'object') {
    return new SlotNotReachedError(body.level.atLeast);
  }
  return new NotLeaderError('no replica responded before the timeout; retry', options);
}
