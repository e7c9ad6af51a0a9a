/** Turns the contents of a file that a person has saved, such as a key, into text. */
import { isUtf8 } from 'node:buffer';
import { InvalidOptionError } from '../errors/errors.ts';

/**
 * Returns the text without a byte order mark, and with `\n` for every line break. Throws
 * RSL_INVALID_OPTION unless `contents` is UTF-8 text. A string stands for the bytes that it was
 * read from, because `readFileSync(file, 'utf8')` keeps the mark and accepts any bytes.
 */
export function decodeText(option: string, contents: string | Uint8Array): string {
  const bytes = typeof contents === 'string' ? Buffer.from(contents) : contents;
  // No text file has a NUL, although UTF-8 allows it.
  if (isUtf8(bytes) && !bytes.includes(0))
    return new TextDecoder().decode(bytes).replaceAll(/\r\n?/g, '\n');
  throw new InvalidOptionError(
    option,
    'expected text in the UTF-8 encoding, not UTF-16, another encoding or binary data such as ' +
      'DER; save the file as UTF-8',
  );
}
