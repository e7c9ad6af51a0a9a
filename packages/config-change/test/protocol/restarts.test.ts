// Power is lost between any two writes of a change.
import { expect, test } from 'vitest';
import { idsOf, memberAddressOf } from './fixture.ts';
import { TestCluster } from './test-cluster.ts';

/** Everything happens one write at a time; after so many of its own, `id` loses power. */
function play(id: number, writes: number, kept: number): TestCluster {
  const w = new TestCluster([1, 2, 3]);
  w.elect(1);
  w.propose(1, 'a');
  w.join(4, 1);
  w.wait(700);
  w.change(id === 1 ? 2 : 1, { remove: [3], add: [memberAddressOf(4)] });
  let done = 0;
  for (const endMs = w.nowMs + 400; w.nowMs < endMs && done < writes; w.tick()) {
    for (let isBusy = true; isBusy && done < writes; ) {
      isBusy = w.inFlight.length > 0;
      for (const node of w.running) {
        if (node.disk.pendingWrites.length === 0 || done >= writes) continue;
        isBusy = true;
        w.sync(node.id, 1);
        if (node.id === id) done += 1;
      }
      const letter = w.inFlight.shift();
      if (letter !== undefined) w.deliverPacket(letter);
    }
  }
  w.crash(id, kept);
  w.wait(50);
  w.restart(id);
  return w;
}

test.each([
  ['the leader', 1],
  ['a member that stays', 2],
  ['a member that goes', 3],
  ['a member that comes', 4],
])(
  '%s goes on where its log ends',
  (_, id) => {
    // Of what is under way nothing, or a first part, gets to the disk.
    for (let writes = 0; writes < 12; writes += 1) {
      for (const kept of [0, 1]) {
        const w = play(id, writes, kept);
        const wasMade = (): boolean => w.checker.newestConfiguration.number === 2;
        w.until(`${writes} ${kept}: it is made`, wasMade);
        w.until('somebody leads', () => w.leader !== undefined);
        w.propose(w.leader ?? 0, 'b');
        w.wait(1_500);
        expect(idsOf(w.checker.newestConfiguration)).toEqual([1, 2, 4]);
        for (const one of [1, 2, 3, 4]) {
          expect(w.node(one).membership.number).toBe(2);
          expect(w.node(one).executed.filter((text) => text !== '(no-op)')).toEqual([
            'a',
            '(stop)',
            'b',
          ]);
        }
      }
    }
  },
  60_000,
);
