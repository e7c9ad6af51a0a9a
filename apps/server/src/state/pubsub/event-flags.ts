/** Converts the setting `notify-keyspace-events` between its letters and a bit set. */

/** The letter for each bit, lowest first. Snapshots store the bits, so never change the order. */
const letters = 'g$lshzxetdnKEm';
const bitOf = (letter: string): number => 1 << letters.indexOf(letter);
/** In the setting, `A` is short for `g$lshzxetd`. */
const shorthandFlags = bitOf('n') - 1;

export const eventClassFlags = {
  generic: bitOf('g'),
  string: bitOf('$'),
  list: bitOf('l'),
  set: bitOf('s'),
  hash: bitOf('h'),
  zset: bitOf('z'),
  stream: bitOf('t'),
  expired: bitOf('x'),
  new: bitOf('n'),
} as const;

export const channelFlags = { keyspace: bitOf('K'), keyevent: bitOf('E') } as const;

/** Returns undefined if `text` has an unknown letter. */
export function parseEventFlags(text: string): number | undefined {
  let flags = 0;
  for (const letter of text) {
    if (letter !== 'A' && !letters.includes(letter)) return undefined;
    flags |= letter === 'A' ? shorthandFlags : bitOf(letter);
  }
  return flags;
}

export function formatEventFlags(flags: number): string {
  if ((flags & shorthandFlags) === shorthandFlags)
    return `A${formatEventFlags(flags & ~shorthandFlags)}`;
  return letters.replace(/./g, (letter) => ((flags & bitOf(letter)) === 0 ? '' : letter));
}
