/**
 * Matches Redis's glob patterns: `*`, `?`, `[a-z]`, `[^a]` and `\` as the escape. Glob libraries
 * are unsuitable: they treat `/` and `.` specially, and they compile to regular expressions, which
 * can take exponential time.
 */

/** Tests `text` against `glob`. Backtracks only to the last `*`, so the time is O(glob × text). */
export function matchesGlob(glob: string, text: string): boolean {
  let globIndex = 0;
  let textIndex = 0;
  let globIndexAfterStar = -1;
  let starMatchEnd = 0;
  while (textIndex < text.length) {
    if (glob[globIndex] === '*') {
      globIndexAfterStar = ++globIndex;
      starMatchEnd = textIndex;
      if (globIndexAfterStar === glob.length) return true;
      continue;
    }
    globIndex = matchCharacter(glob, globIndex, text[textIndex++] as string);
    if (globIndex >= 0) continue;
    if (globIndexAfterStar < 0) return false;
    globIndex = globIndexAfterStar;
    textIndex = ++starMatchEnd;
  }
  while (glob[globIndex] === '*') globIndex++;
  return globIndex === glob.length;
}

const comparisonsPerStep = 4;

/**
 * Returns the worst-case cost of matching `glob` against `textCount` strings with a total of
 * `textBytes` bytes. The cost is in *steps*, the server's unit of work.
 */
export function globSteps(glob: string, textCount: number, textBytes: number): number {
  const firstStar = glob.indexOf('*');
  const lengthAfterStar = firstStar < 0 ? 0 : glob.length - firstStar - 1;
  return Math.ceil((textCount * glob.length + textBytes * lengthAfterStar) / comparisonsPerStep);
}

/** Returns the index after the glob element at `index` if it matches `character`, or else −1. */
function matchCharacter(glob: string, index: number, character: string): number {
  if (glob[index] === '?') return index + 1;
  if (glob[index] === '[') return matchClass(glob, index + 1, character);
  const literalIndex = glob[index] === '\\' && index + 1 < glob.length ? index + 1 : index;
  return glob[literalIndex] === character ? literalIndex + 1 : -1;
}

/**
 * Like `matchCharacter`, for a class such as `[a-z]`. As in Redis, a range may be reversed, and a
 * class without `]` extends to the end of the pattern.
 */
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
