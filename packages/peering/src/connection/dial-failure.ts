/** Explains why a connection attempt failed, for the error messages of clients and replicas. */
import { type ConnectFailureReason, isRslError, RslError } from '@rsl/core';

export interface DialFailure {
  readonly reason: ConnectFailureReason;
  /** A lower-case phrase that does not repeat the address. */
  readonly description: string;
}

/**
 * How far a connection attempt has progressed. `connected` means that the other end has accepted
 * the connection, but has not sent its handshake yet.
 */
export type DialPhase = 'resolving' | 'connecting' | 'tls' | 'connected';

/** A failure that the transport backend has already classified. `message` is the description. */
export class DialError extends Error {
  readonly reason: ConnectFailureReason;

  constructor(reason: ConnectFailureReason, description: string, options?: ErrorOptions) {
    super(description, options);
    this.reason = reason;
  }
}

const shownBytesMax = 48;
const notPrintableAscii = /[^ -~]/g;

/** Thrown if the first bytes of a connection belong to none of the RSL protocols. */
export class ForeignProtocolError extends RslError {
  /** The first bytes, quoted. */
  readonly firstBytes: string;

  constructor(bytes: Uint8Array) {
    const start = Buffer.from(bytes.subarray(0, shownBytesMax)).toString('latin1');
    const ellipsis = bytes.length > shownBytesMax ? '...' : '';
    const firstBytes = `"${escapeText(start, notPrintableAscii)}"${ellipsis}`;
    super('RSL_FRAME_INVALID', `handshake: invalid magic in ${firstBytes}`);
    this.firstBytes = firstBytes;
  }
}

/** Makes another program's text safe to show. By default, it escapes control characters. */
export function escapeText(text: string, unsafe = /\p{C}/gu): string {
  return text.replaceAll(unsafe, (character) => {
    if (character === '\r') return String.raw`\r`;
    if (character === '\n') return String.raw`\n`;
    const code = character.charCodeAt(0);
    const digits = code.toString(16);
    return code > 0xff ? `\\u${digits.padStart(4, '0')}` : `\\x${digits.padStart(2, '0')}`;
  });
}

/**
 * Classifies why a connection ended before its handshake. `error` is undefined on a clean close.
 */
export function describeDialError(error: NodeJS.ErrnoException | undefined): DialFailure {
  const closed = 'closed the connection during the handshake';
  if (error === undefined) return { reason: 'closed', description: closed };
  if (error instanceof DialError) return { reason: error.reason, description: error.message };
  if (error instanceof ForeignProtocolError) {
    return { reason: 'not-rsl', description: `not an RSL server: it sent ${error.firstBytes}` };
  }
  if (isRslError(error, 'RSL_FRAME_INVALID')) {
    return { reason: 'incompatible', description: `sent an invalid reply (${error.message})` };
  }
  const { code, message, syscall } = error;
  if (syscall === 'getaddrinfo') {
    const advice = code === 'ERR_ACCESS_DENIED' ? '; start Node with --allow-net' : '';
    return {
      reason: 'dns',
      description: `the DNS lookup of the host name failed (${code}${advice})`,
    };
  }
  if (code === 'ECONNREFUSED') {
    return { reason: 'refused', description: `connection refused (${code})` };
  }
  if (code === 'ECONNRESET' || code === 'EPIPE') {
    return { reason: 'closed', description: `${closed} (${code})` };
  }
  // If Node tried several IP addresses for the host, the error has a code but an empty message.
  const description = `cannot connect (${message === '' ? code : message})`;
  return { reason: code === 'ETIMEDOUT' ? 'timeout' : 'unreachable', description };
}

const timeoutDescriptions: Readonly<Record<DialPhase, string>> = {
  resolving: 'the resolve hook did not answer',
  connecting: 'no connection',
  tls: 'accepted the connection but did not complete the TLS handshake',
  connected: 'accepted the connection but did not answer',
};

export function describeDialTimeout(phase: DialPhase, ms: number): DialFailure {
  return {
    reason: 'timeout',
    description: `timed out: ${timeoutDescriptions[phase]} within ${ms} ms`,
  };
}
