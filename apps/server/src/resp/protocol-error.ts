/** The errors of the parser of requests. */

/** The client sent invalid RESP. The server replies with this error and closes the connection. */
export class ProtocolError extends Error {
  override readonly name = 'ProtocolError';
  constructor(problem: string) {
    super(`ERR Protocol error: ${problem}`);
  }
}

/** A request exceeds a limit. The parser skips the rest of it, so the connection can continue. */
export class RequestTooLargeError extends Error {
  override readonly name = 'RequestTooLargeError';
  /** The start of the command's name, in lower case. */
  readonly commandName: string;

  constructor(problem: string, commandName: string) {
    super(problem);
    this.commandName = commandName;
  }
}
