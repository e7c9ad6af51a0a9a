/**
 * Maps the names of groups to the names of their directories, and back. A group's name can be any
 * text. A directory's name has no dot, slash, capital letter or non-ASCII character, so it cannot
 * leave its parent, and no file system takes two such names for the same.
 */

/** Excludes the names that Windows reserves for devices. */
const plainName = /^(?!(con|prn|aux|nul|com\d|lpt\d)$)[a-z0-9][a-z0-9_-]*$/;
const encodedName = /^\+[0-9a-v]+$/;

/** Returns a plain name as it is. Any other name becomes `+` and at most 205 digits of base 32. */
export function directoryNameOf(group: string): string {
  if (plainName.test(group)) return group;
  // The leading 1 preserves leading zero bytes.
  return `+${BigInt(`0x1${Buffer.from(group).toString('hex')}`).toString(32)}`;
}

/** The inverse of `directoryNameOf`. Returns undefined for any other name, such as `lost+found`. */
export function groupOf(directoryName: string): string | undefined {
  if (plainName.test(directoryName)) return directoryName;
  if (!encodedName.test(directoryName)) return undefined;
  let number = 0n;
  for (const digit of directoryName.slice(1)) number = 32n * number + BigInt(parseInt(digit, 32));
  const group = Buffer.from(number.toString(16).slice(1), 'hex').toString();
  return group !== '' && directoryNameOf(group) === directoryName ? group : undefined;
}
