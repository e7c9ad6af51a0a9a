/** The client sent invalid RESP. The message is sent as a reply, then the connection is closed. */
export class ProtocolError extends Error {
  override readonly name = 'ProtocolError';
  constructor(problem: string) {
    super(`ERR Protocol error: ${problem}`);
  }
}
