/** Restarts one replica, or several in turn, so that a changed setting takes effect. */
import type { SeededRandom } from '@rsl/testing';
import type { FaultContext } from '../faults/fault-context.ts';
import type { SimProcess } from '../nodes/process.ts';

/** Schedules the restarts. `change` is called with each process just before it stops. */
export function scheduleRollingChange(
  context: FaultContext,
  random: SeededRandom,
  kind: 'versionChange' | 'limitsChange',
  change: (process: SimProcess) => unknown,
): void {
  const victims = random.chance(50) ? [context.pickVictim()] : [...context.processes];
  // Sometimes abandon a rolling change halfway.
  if (random.chance(20)) victims.splice(1 + random.nextInt(victims.length));
  const gapMs = random.pick([0, 200, 800]);
  for (const [i, victim] of victims.entries()) {
    context.world.schedule(i * gapMs, () => {
      if (!context.isFaultPhase) return;
      context.recordFault(kind, victim.id);
      change(victim);
      if (random.chance(30)) void victim.close();
      else context.crash(victim, pickDowntimeMs(random));
    });
  }
}

function pickDowntimeMs(random: SeededRandom): number {
  return 20 + random.nextInt(random.pick([300, 3_000]));
}
