/** Encodes a Redis command of ASCII arguments, for clients that write to a socket directly. */
export const encodeCommand = (...args: readonly string[]): string =>
  `*${args.length}\r\n${args.map((arg) => `$${arg.length}\r\n${arg}\r\n`).join('')}`;
