/**
 * Redis's glob patterns: `*`, `?`, `[a-z]`, `[^a]` and `\` as the escape. Glob libraries treat `/`
 * and `.` specially, and compile to regular expressions, which can take exponential time.
 */

/** A mismatch returns only to the last `*`, so the time is at most the product of the lengths. */
export function matchesGlob(glob: string, text: string): boolean {
  let [inGlob, inText, afterStar, starEnd] = [0, 0, -1, 0];
  while (inText < text.length) {
    if (glob[inGlob] === '*') {
      afterStar = ++inGlob;
      starEnd = inText;
      if (afterStar === glob.length) return true;
      continue;
    }
    inGlob = matchCharacter(glob, inGlob, text[inText++] as string);
    if (inGlob >= 0) continue;
    if (afterStar < 0) return false;
    inGlob = afterStar;
    inText = ++starEnd;
  }
  while (glob[inGlob] === '*') inGlob++;
  return inGlob === glob.length;
}

const comparisonsPerStep = 16;

/** Bounds the work of matching `textCount` texts that have `textBytes` bytes in total. */
export function globSteps(glob: string, textCount: number, textBytes: number): number {
  const firstStar = glob.indexOf('*');
  const retriedLength = firstStar < 0 ? 0 : glob.length - firstStar - 1;
  return Math.ceil((textCount * glob.length + textBytes * retriedLength) / comparisonsPerStep);
}

/** Returns the index after the element of `glob` at `index`, or −1 if that does not match. */
function matchCharacter(glob: string, index: number, character: string): number {
  if (glob[index] === '?') return index + 1;
  if (glob[index] === '[') return matchClass(glob, index + 1, character);
  const literal = glob[index] === '\\' && index + 1 < glob.length ? index + 1 : index;
  return glob[literal] === character ? literal + 1 : -1;
}

/** As in Redis, a range may be reversed, and a class without `]` ends with the pattern. */
function matchClass(glob: string, start: number, character: string): number {
  const isNegated = glob[start] === '^';
  let isListed = false;
  let index = isNegated ? start + 1 : start;
  for (; index < glob.length && glob[index] !== ']'; index++) {
    const isEscaped = glob[index] === '\\' && index + 1 < glob.length;
    if (isEscaped) index++;
    const from = glob[index] as string;
    if (!isEscaped && glob[index + 1] === '-' && index + 2 < glob.length) index += 2;
    const to = glob[index] as string;
    isListed ||= (from <= character && character <= to) || (to <= character && character <= from);
  }
  return isListed === isNegated ? -1 : Math.min(index + 1, glob.length);
}
