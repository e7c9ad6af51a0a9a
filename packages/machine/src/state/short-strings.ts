/** Lets stored rows share short strings, such as a status, which each command decodes again. */

/** V8 never keeps such a string as a slice of a longer one, so `recent` holds at most 3 MB. */
const lengthMax = 12;
const indexBits = 16;
let recent: string[] | undefined;

/** Returns a string that equals `text`. */
export function shareIfShort(text: string): string {
  if (text.length > lengthMax) return text;
  let hash = 0;
  for (let i = 0; i < text.length; i += 1) hash = Math.imul(hash + text.charCodeAt(i), 0x9e37_79b1);
  const index = hash >>> (32 - indexBits);
  const known = (recent ??= new Array<string>(2 ** indexBits).fill(''))[index];
  return known === text ? known : (recent[index] = text);
}
