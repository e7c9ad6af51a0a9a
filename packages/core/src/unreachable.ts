/** Makes a switch exhaustive: an unhandled case becomes a compile error. */
export function unreachable(value: never): never {
  throw new TypeError(`unreachable: ${JSON.stringify(value)}`);
}
