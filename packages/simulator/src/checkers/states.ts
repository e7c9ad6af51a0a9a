/** Checks that replicas that have executed the same commands end up in the same state. */
import { crc32 } from '@rsl/bytes';
import type { SimProcess } from '../nodes/process.ts';
import { check } from './check.ts';

export async function checkStates(processes: readonly SimProcess[]): Promise<void> {
  const stateByHistory = new Map<string, string>();
  for (const { id, node, stateMachine, recorder } of processes) {
    if (stateMachine === undefined || recorder === undefined) continue;
    // The history of a state on disk is unknown until its node has opened it.
    if (stateMachine.open !== undefined && node === undefined) continue;
    let stateChecksum = 0;
    for await (const chunk of stateMachine.save(recorder.groupVersion))
      stateChecksum = crc32(chunk, stateChecksum);
    const history = `${recorder.slot} ${recorder.digest}`;
    const state = `${stateChecksum}`;
    check((stateByHistory.get(history) ?? state) === state, () => {
      return `the state of replica ${id} differs after slot ${recorder.slot}`;
    });
    stateByHistory.set(history, state);
  }
}
