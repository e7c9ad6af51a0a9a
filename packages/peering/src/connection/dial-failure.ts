/** Explains why a connection attempt failed, for the error messages of clients and replicas. */
import { type ConnectFailureReason, FrameError } from '@rsl/core';

export interface DialFailure {
  readonly reason: ConnectFailureReason;
  /** A lower-case phrase that does not repeat the address. */
  readonly description: string;
}

const shownBytesMax = 48;

/** The first bytes of a connection belong to none of the RSL protocols. */
export class ForeignProtocolError extends FrameError {
  /** The first bytes, quoted. */
  readonly firstBytes: string;

  constructor(bytes: Uint8Array) {
    const start = Buffer.from(bytes.subarray(0, shownBytesMax)).toString('latin1');
    const firstBytes = `"${escapeText(start, /[^ -~]/g)}"${bytes.length > shownBytesMax ? '...' : ''}`;
    super(`handshake: invalid magic in ${firstBytes}`);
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

/** Classifies what ended a connection before its handshake. No `error` means a clean close. */
export function describeDialError(error: NodeJS.ErrnoException | undefined): DialFailure {
  const closed = 'closed the connection during the handshake';
  if (error === undefined) return { reason: 'closed', description: closed };
  if (error instanceof ForeignProtocolError) {
    return { reason: 'not-rsl', description: `not an RSL server: it sent ${error.firstBytes}` };
  }
  if (error instanceof FrameError) {
    return { reason: 'incompatible', description: `sent an invalid reply (${error.message})` };
  }
  const { code, message, syscall } = error;
  if (syscall === 'getaddrinfo') {
    return { reason: 'dns', description: `the DNS lookup of the host name failed (${code})` };
  }
  if (code === 'ECONNREFUSED') {
    return { reason: 'refused', description: `connection refused (${code})` };
  }
  if (code === 'ECONNRESET' || code === 'EPIPE') {
    return { reason: 'closed', description: `${closed} (${code})` };
  }
  // If several IP addresses were tried, the error has a code but an empty message.
  const description = `cannot connect (${message === '' ? code : message})`;
  return { reason: code === 'ETIMEDOUT' ? 'timeout' : 'unreachable', description };
}

/** `phase` is `connected` if the other end accepted the connection but sent no handshake. */
export function describeDialTimeout(phase: 'connecting' | 'connected', ms: number): DialFailure {
  const description =
    phase === 'connecting'
      ? `timed out: no connection within ${ms} ms`
      : `timed out: accepted the connection but did not answer within ${ms} ms`;
  return { reason: 'timeout', description };
}
