/** Tests when a node's entry in `members`, or its `listen` option, replaces its stored address. */
import { expect, test } from 'vitest';
import { chooseOwnAddresses } from './own-address.ts';

const at = (tcp: string, listen = tcp) => ({ listed: { tcp }, listen });
const unlisted = (listen: string) => ({ listed: {}, listen });
const any = '0.0.0.0:1';

// The columns are this start, the stored address, the last start, and the address to store.
test.each([
  ['a changed entry', at('b:1'), 'a:1', at('a:1'), 'b:1'],
  ['a changed entry, with all interfaces bound', at('b:1', any), 'a:1', at('a:1', any), 'b:1'],
  ['a return to an earlier address', at('old:1'), 'a:1', at('a:1'), 'old:1'],
  ['an unchanged entry after a move to a proxy', at('a:1'), 'proxy:1', at('a:1'), undefined],
  ['an outdated entry, with the stored one bound', at('c:1', 'b:1'), 'b:1', at('a:1'), undefined],
  ['an earlier entry that is not bound', at('old:1', any), 'a:1', at('a:1', any), undefined],
  ['a loopback entry in a group of several hosts', at('127.0.0.1:1'), 'a:1', at('a:1'), undefined],
  ['no entry, and a changed `listen`', unlisted('b:1'), 'a:1', unlisted('a:1'), 'b:1'],
  ['no entry, and a stored host name', unlisted('b:1'), 'name:1', unlisted('a:1'), undefined],
  ['no entry, and all interfaces bound', unlisted(any), 'a:1', unlisted('a:1'), undefined],
  ['no entry, and any free port', unlisted('b:0'), 'a:1', unlisted('a:1'), undefined],
])('%s', (_, own, stored, last, expected) => {
  const history = { ...last, former: ['old:1', 'a:1'] };
  expect(chooseOwnAddresses(own, { tcp: stored }, history, [{ tcp: 'c:2' }])?.tcp).toBe(expected);
});
