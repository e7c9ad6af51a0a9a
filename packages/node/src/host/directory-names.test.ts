/** Tests the mapping between the names of groups and of their directories. */
import { expect, test } from 'vitest';
import { directoryNameOf, groupOf } from './directory-names.ts';

const names = [
  ['orders', 'Orders', 'ORDERS', 'orders ', 'orders.', 'orders.deleting', '+orders', '-rf'],
  ['.', '..', '../log', '/etc', 'a/b', 'a\\b', '\0', '\0\0', 'orders\n', '\ufefforders'],
  ['caf\u00e9', 'cafe\u0301', 'x'.repeat(128), 'X'.repeat(128), '\u{10ffff}'.repeat(32)],
].flat();

test('every group gets a short, harmless directory name that maps back to it', () => {
  for (const name of names) {
    expect(directoryNameOf(name)).toMatch(/^[a-z0-9+][a-z0-9_-]{0,205}$/);
    expect(groupOf(directoryNameOf(name))).toBe(name);
  }
  expect(directoryNameOf('tenant-17')).toBe('tenant-17');
});

test('other files are not mistaken for groups', () => {
  const others = ['lost+found', '.DS_Store', 'orders.deleting', '+', '+1', '+0', '+b1', '+fv'];
  for (const name of others) expect(groupOf(name), name).toBeUndefined();
});

test('a group is not stored under a name that Windows reserves for a device', () => {
  for (const name of ['con', 'nul', 'aux', 'prn', 'com1', 'lpt9']) {
    expect(directoryNameOf(name)).toMatch(/^\+/);
    expect(groupOf(directoryNameOf(name))).toBe(name);
  }
  expect(directoryNameOf('console')).toBe('console');
});
