/** The client sent invalid RESP. The server replies with this error and closes the connection. */
export class ProtocolError extends Error {
  override readonly name = 'ProtocolError';
  constructor(problem: string) {
    super(`ERR Protocol error: ${problem}`);
  }
}
