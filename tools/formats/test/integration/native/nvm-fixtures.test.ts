/** This code reads the NVM logs of every released commit. */
import { describe, test } from 'vitest';
import { releasedCommits } from '../../../versions.ts';
import { checkNodeFixture, checkServerFixture } from '../../open-fixtures.ts';

describe.each(releasedCommits)('the data of %s', (version) => {
  test('a node continues from its NVM log', () => checkNodeFixture(version, 'nvm'));

  test('a server continues from its NVM log', () => checkServerFixture(version, 'nvm'));
});
