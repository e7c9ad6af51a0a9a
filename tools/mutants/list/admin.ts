/** Mutants of the access rules of the admin port. */
import { inFile, type Mutant } from '../mutant.ts';

const inHandler = (file: string, name: string, find: string, replace: string): readonly Mutant[] =>
  inFile(
    `packages/admin/src/http/${file}`,
    ['packages/admin/test/handler.test.ts'],
    [{ name, rule: 'access', find, replace }],
  );

export const adminMutants: readonly Mutant[] = [
  ...inHandler(
    'router.ts',
    'lets a writer request admin actions',
    "user.role !== 'admin'",
    "user.role === 'read-only'",
  ),
  ...inHandler(
    'forgery.ts',
    'accepts any Host header in plaintext',
    '!isEncrypted &&',
    'isEncrypted &&',
  ),
  ...inHandler(
    'forgery.ts',
    'accepts an action from another origin of the same site',
    "site === 'same-origin'",
    "site !== 'cross-site'",
  ),
  ...inHandler(
    'authentication.ts',
    'lets anyone read the status of a node with users',
    'authenticate === undefined && users === undefined',
    'authenticate === undefined',
  ),
];
