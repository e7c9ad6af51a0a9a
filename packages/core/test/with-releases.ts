/** A byte-level machine with releases, all of which behave alike. */
import type { Releases } from '@rsl/core';
import { DigestMachine } from '@rsl/testing';

export function withReleases(own: string, available = [own]) {
  const releases: Releases = {
    own,
    available,
    async store() {},
    check() {},
    activate() {},
    switchTo: () => undefined,
    recheck: (command) => command,
    slotChecksum: 0,
    describeSlotsAfter: () => '',
  };
  return Object.assign(new DigestMachine(), { releases });
}
