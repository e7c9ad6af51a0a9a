/** Resends a client's session and status requests until they are answered or time out. */
import { OverloadedError, RslError } from '@rsl/core';
import { AbortListeners, lateCallLimit } from '@rsl/core/internal';
import { abortedError } from '@rsl/core/protocol';
import type {
  ClientResponse,
  ClientRequest,
  RequestDenied,
  RequestBody,
  WireError,
} from '../protocol/client-messages.ts';
import { fromWireError } from '../protocol/wire-error.ts';

interface PendingRequest {
  readonly request: Omit<ClientRequest, 'timeoutMs'>;
  readonly deadlineMs: number;
  readonly resolve: (response: ClientResponse) => void;
  readonly reject: (error: RslError) => void;
  readonly signal: AbortSignal | undefined;
  isSent: boolean;
}

const retryableCodes = new Set(['RSL_CLOSED', 'RSL_NOT_LEADER', 'RSL_OVERLOADED']);
const emptyBytes = new Uint8Array(0);

/** True if the replica has refused a call that had waited for too much of its timeout. */
export const isLateCall = ({ code, fields }: WireError): boolean =>
  code === 'RSL_OVERLOADED' && fields?.limit === lateCallLimit;

export const isRetryableDenial = (error: WireError): boolean =>
  retryableCodes.has(error.code) && !isLateCall(error);

export const remainingMs = (deadlineMs: number, nowMs: number): number =>
  Math.max(1, Math.ceil(deadlineMs - nowMs));

/** `cause` is the RangeError with which the connection refused the frame. */
export function tooLargeError(what: 'command' | 'query' | 'request', cause: Error): RslError {
  const message = `the ${what} is too large for this connection: ${cause.message}`;
  return new RslError('RSL_COMMAND_TOO_LARGE', message, { cause });
}

export class PendingRequests {
  readonly #pendingMax: number;
  readonly #onRefused: ((count: number) => void) | undefined;
  readonly #pending = new Map<number, PendingRequest>();
  readonly #aborts = new AbortListeners<PendingRequest>(({ request }, error) =>
    this.#fail(request.number, error),
  );
  #lastRequestNumber = 0;

  constructor(pendingMax: number, onRefused?: (count: number) => void) {
    this.#onRefused = onRefused;
    this.#pendingMax = pendingMax;
  }

  get count(): number {
    return this.#pending.size;
  }

  get hasInFlight(): boolean {
    for (const { isSent } of this.#pending.values()) if (isSent) return true;
    return false;
  }

  /** Returns an unused request number. */
  nextNumber(): number {
    this.#lastRequestNumber = (this.#lastRequestNumber % (2 ** 32 - 1)) + 1;
    return this.#lastRequestNumber;
  }

  add(body: RequestBody, deadlineMs: number, signal?: AbortSignal): Promise<ClientResponse> {
    return new Promise((resolve, reject) => {
      if (signal?.aborted) throw abortedError(signal.reason);
      if (this.#pending.size >= this.#pendingMax) {
        this.#onRefused?.(1);
        const message = `too many pending requests (pendingCallsMax = ${this.#pendingMax})`;
        throw new OverloadedError('pendingCallsMax', `${message}; retry with backoff`);
      }
      const number = this.nextNumber();
      const request = { kind: 'request', number, body, bytes: emptyBytes } as const;
      const pending = { request, deadlineMs, resolve, reject, signal, isSent: false };
      this.#pending.set(number, pending);
      this.#aborts.add(pending, signal);
    });
  }

  /** Sends unsent requests until `send` returns false. */
  sendQueued(nowMs: number, send: (request: ClientRequest) => boolean): void {
    for (const pending of this.#pending.values()) {
      if (pending.isSent) continue;
      const request = { ...pending.request, timeoutMs: remainingMs(pending.deadlineMs, nowMs) };
      try {
        if (!send(request)) return;
        pending.isSent = true;
      } catch (cause) {
        if (!(cause instanceof RangeError)) throw cause;
        this.#fail(request.number, tooLargeError('request', cause));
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

  /** Retries or fails a denied request. Returns true for a retry, so the caller can back off. */
  onDenied({ number, error }: RequestDenied): boolean {
    const pending = this.#pending.get(number);
    if (pending === undefined) return false;
    if (isRetryableDenial(error)) {
      pending.isSent = false;
      return true;
    }
    this.#fail(number, fromWireError(error));
    return false;
  }

  /** Fails overdue requests. */
  expire(nowMs: number, timeoutError: () => RslError): void {
    for (const [number, { deadlineMs }] of this.#pending) {
      if (deadlineMs <= nowMs) this.#fail(number, timeoutError());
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
    if (pending !== undefined) this.#aborts.delete(pending, pending.signal);
    return pending;
  }
}
