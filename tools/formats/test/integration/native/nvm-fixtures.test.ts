/** This code reads the NVM logs of every RSL version. */
import { describe, test } from 'vitest';
import { listVersions } from '../../../versions.ts';
import { checkNodeFixture, checkServerFixture } from '../../open-fixtures.ts';

describe.each(listVersions())('the data of version %s', (version) => {
  test('a node continues from its NVM log', () => checkNodeFixture(version, 'nvm'));

  test('a server continues from its NVM log', () => checkServerFixture(version, 'nvm'));
});
