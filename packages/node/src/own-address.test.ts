/** Tests when a node's entry in `members` replaces its stored address. */
import { expect, test } from 'vitest';
import { isCorrection } from './own-address.ts';

const at = (tcp: string, listen = tcp) => ({ listed: { tcp }, listen });
const any = '0.0.0.0:1';

test.each([
  ['a changed entry', at('b:1'), 'a:1', at('a:1'), true],
  [
    'a changed entry of a node that binds all interfaces',
    at('b:1', any),
    'a:1',
    at('a:1', any),
    true,
  ],
  ['a return to an earlier address', at('old:1'), 'a:1', at('a:1'), true],
  ['an unchanged entry after a move to a proxy', at('a:1'), 'proxy:1', at('a:1'), false],
  ['an outdated entry of a node at its stored address', at('c:1', 'b:1'), 'b:1', at('a:1'), false],
  ['an earlier entry that the node does not bind', at('old:1', any), 'a:1', at('a:1', any), false],
])('%s', (_, own, stored, last, expected) => {
  const history = { ...last, former: ['old:1', 'a:1'] };
  expect(isCorrection(own, { tcp: stored }, history)).toBe(expected);
});
