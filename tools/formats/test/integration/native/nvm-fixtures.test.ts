/** This code reads the NVM logs of every release. */
import { describe, test } from 'vitest';
import { listReleases } from '../../../releases.ts';
import { checkNodeFixture, checkServerFixture } from '../../open-fixtures.ts';

describe.each(listReleases())('the data of release %s', (release) => {
  test('a node continues from its NVM log', () => checkNodeFixture(release, 'nvm'));

  test('a server continues from its NVM log', () => checkServerFixture(release, 'nvm'));
});
