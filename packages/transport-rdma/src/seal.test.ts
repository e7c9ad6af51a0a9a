/** Tests message sealing. */
import { randomBytes } from 'node:crypto';
import { expect, test } from 'vitest';
import { Unsealer, Sealer } from './seal.ts';

const key = randomBytes(32);
const messages = ['one', 'two', 'three'].map((text) => Buffer.from(text));

/** Each case needs a fresh pair, because an opener is unusable after an error. */
function sealMessages(): { readonly opener: Unsealer; readonly sent: readonly Uint8Array[] } {
  const sealer = new Sealer(key);
  return { opener: new Unsealer(key), sent: messages.map((message) => sealer.seal(message)) };
}

test('hides the plaintext and opens messages in order', () => {
  const { opener, sent } = sealMessages();
  for (const [i, ciphertext] of sent.entries()) {
    expect(Buffer.from(ciphertext).includes(messages[i] ?? '')).toBe(false);
    expect(Buffer.from(opener.unseal(ciphertext))).toEqual(messages[i]);
  }
});

test('rejects a modified, replayed, out-of-order or unsealed message', () => {
  const invalid = expect.objectContaining({ code: 'RSL_FRAME_INVALID' });
  const modified = sealMessages();
  const [first = new Uint8Array(0)] = modified.sent;
  first[0] = (first[0] ?? 0) ^ 1;
  expect(() => modified.opener.unseal(first)).toThrow(invalid);

  const replayed = sealMessages();
  replayed.opener.unseal(replayed.sent[0] ?? first);
  expect(() => replayed.opener.unseal(replayed.sent[0] ?? first)).toThrow(invalid);

  const skipped = sealMessages();
  expect(() => skipped.opener.unseal(skipped.sent[1] ?? first)).toThrow(invalid);
  expect(() => sealMessages().opener.unseal(Buffer.from('short'))).toThrow(invalid);
});
