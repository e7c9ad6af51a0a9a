/** Mutants that short simulations must kill, which shows that the simulator's checks can fail. */
import { inFile, type Mutant } from '../mutant.ts';

const core = 'packages/core/src';

export const simulatedMutants: readonly Mutant[] = inFile(
  `${core}/engine/members/member-monitor.ts`,
  ['packages/core/test/integration/simulate-faults.test.ts'],
  [
    {
      name: 'in a simulation, lets a wrong clock move replicated time',
      rule: 'P10',
      file: `${core}/engine/batcher.ts`,
      find: 'const timestampMs = group.timestampMs();',
      replace: 'const timestampMs = group.timestampMs() && this.#options.clock.wallMs();',
    },
    {
      name: 'in a simulation, leaves replicated time ahead after a reset',
      rule: 'P10',
      file: `${core}/application/state-machine-runner.ts`,
      find: 'this.timeMs = this.#reader.timestampMs;',
      replace: '',
    },
    {
      name: 'in a simulation, stops on a command that throws',
      rule: 'P7',
      file: `${core}/machine/command-errors.ts`,
      find: 'results.push(codec.encodeResult(resultKinds.exception, slot), error);',
      replace: 'void codec;\n  throw exception;',
    },
    {
      name: 'in a simulation, keeps an outvoted replica running',
      rule: 'P7',
      find: "if (divergence?.verdict === 'this-replica') return this.#stop(divergence);",
      replace: '',
    },
    {
      name: 'in a simulation, serves reads although all replicas differ',
      rule: 'P7',
      find: 'const mustRefuse = unresolvedMs >=',
      replace: 'const mustRefuse = -Math.abs(unresolvedMs) >=',
    },
    {
      name: 'in a simulation, stops a correct replica that differs from one member',
      rule: 'P7',
      file: `${core}/engine/members/divergence-detector.ts`,
      find: 'if (quorum.isMetBy(new Set(agreeing.map(({ id }) => id)))) {',
      replace: 'if (agreeing.length > 0) {',
    },
    {
      name: 'in a simulation, misses a changed decided value',
      rule: 'P7',
      file: `${core}/codec/checksum-history.ts`,
      find: 'mixHash(seed, valueChecksum)',
      replace: 'mixHash(seed, 0 * valueChecksum)',
    },
    {
      name: 'in a simulation, raises a false alarm after a restart',
      rule: 'P7',
      file: `${core}/application/state-machine-runner.ts`,
      find: 'this.checksums.add(value.checksum,',
      replace: 'this.checksums.add(live ? value.checksum : 0,',
    },
    {
      name: 'in a simulation, executes a command below its version',
      rule: 'V2',
      file: `${core}/application/slot-plan.ts`,
      find: '} else if (version > this.version) {',
      replace: '} else if (version < 0) {',
    },
    {
      name: 'in a simulation, raises the version without all voters',
      rule: 'V1',
      file: `${core}/engine/members/compatibility.ts`,
      find: 'applicationVersion: lowest(voters,',
      replace: 'applicationVersion: lowest([],',
    },
    {
      name: 'in a simulation, resends on a fixed timer',
      rule: 'L6',
      file: `${core}/paxos/links/transfer-timer.ts`,
      find: 'if (pastHalfMs < 0) return false;',
      replace: 'if (Number.isFinite(pastHalfMs)) return nowMs - this.#startMs >= timeoutMs;',
      killers: ['packages/core/test/integration/simulate-resources.test.ts'],
    },
    {
      name: 'forwards more than the leader has room for',
      rule: 'L6',
      file: `${core}/engine/forwarding.ts`,
      find: 'this.#roomBytes = roomBytes;',
      replace: 'this.#roomBytes = roomBytes + 1e9;',
      killers: [`${core}/engine/forwarding.test.ts`],
    },
    {
      name: 'waits forever for a lost announcement of room',
      rule: 'L6',
      file: `${core}/engine/forwarding.ts`,
      find: 'const roomWaitMsMax = 1_000;',
      replace: 'const roomWaitMsMax = Infinity;',
      killers: [`${core}/engine/forwarding.test.ts`],
    },
  ],
);
