/**
 * Matches Redis's glob patterns: `*`, `?`, `[a-z]`, `[^a]` and `\` as the escape. Glob libraries
 * are unsuitable: they treat `/` and `.` specially, and they compile to regular expressions, which
 * can take exponential time.
 */

// Comparing codes is several times faster than comparing strings of one character.
const [star, questionMark, backslash, caret, hyphen] = [0x2a, 0x3f, 0x5c, 0x5e, 0x2d];
const [openBracket, closeBracket] = [0x5b, 0x5d];

/** Tests `text` against `glob`. Backtracks only to the last `*`, so the time is O(glob × text). */
export function matchesGlob(glob: string, text: string): boolean {
  let globIndex = 0;
  let textIndex = 0;
  let globIndexAfterStar = -1;
  let starMatchEnd = 0;
  while (textIndex < text.length) {
    const code = globIndex < glob.length ? glob.charCodeAt(globIndex) : -1;
    if (code === star) {
      globIndexAfterStar = ++globIndex;
      starMatchEnd = textIndex;
      if (globIndexAfterStar === glob.length) return true;
      continue;
    }
    globIndex = matchCharacter(glob, globIndex, code, text.charCodeAt(textIndex++));
    if (globIndex >= 0) continue;
    if (globIndexAfterStar < 0) return false;
    globIndex = globIndexAfterStar;
    textIndex = ++starMatchEnd;
  }
  while (glob[globIndex] === '*') globIndex++;
  return globIndex === glob.length;
}

const comparisonsPerStep = 8;

/**
 * Returns the worst-case cost of matching `glob` against `textCount` strings with a total of
 * `textBytes` bytes. The cost is in *steps*, the server's unit of work.
 */
export function globSteps(glob: string, textCount: number, textBytes: number): number {
  const firstStar = glob.indexOf('*');
  const lengthAfterStar = firstStar < 0 ? 0 : glob.length - firstStar - 1;
  return Math.ceil((textCount * glob.length + textBytes * lengthAfterStar) / comparisonsPerStep);
}

/**
 * Returns the index after the glob element at `index` if it matches `character`, or else −1. The
 * element starts with `code`.
 */
function matchCharacter(glob: string, index: number, code: number, character: number): number {
  if (code === questionMark) return index + 1;
  if (code === openBracket) return matchClass(glob, index + 1, character);
  if (code !== backslash || index + 1 === glob.length) return code === character ? index + 1 : -1;
  return glob.charCodeAt(index + 1) === character ? index + 2 : -1;
}

/**
 * Like `matchCharacter`, for a class such as `[a-z]`. As in Redis, a range may be reversed, and a
 * class without `]` extends to the end of the pattern.
 */
function matchClass(glob: string, start: number, character: number): number {
  const isNegated = glob.charCodeAt(start) === caret;
  let isListed = false;
  let index = isNegated ? start + 1 : start;
  for (; index < glob.length && glob.charCodeAt(index) !== closeBracket; index++) {
    const isEscaped = glob.charCodeAt(index) === backslash && index + 1 < glob.length;
    if (isEscaped) index++;
    const from = glob.charCodeAt(index);
    if (!isEscaped && index + 2 < glob.length && glob.charCodeAt(index + 1) === hyphen) index += 2;
    const to = glob.charCodeAt(index);
    isListed ||= (from <= character && character <= to) || (to <= character && character <= from);
  }
  return isListed === isNegated ? -1 : Math.min(index + 1, glob.length);
}
