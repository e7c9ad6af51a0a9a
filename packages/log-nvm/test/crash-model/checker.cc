// Checks the log against simulated crashes and device corruption. Usage: checker ROUNDS FIRST_SEED.
// Prints one summary line per check, or exits with code 1 at the first violation.
#include <cstdlib>
#include <iostream>

#include "bad-pages.h"
#include "faults.h"
#include "world.h"

namespace {

/** Runs one round's `count` seeds. A fixed amount of work gives the same result at any speed. */
template <class Run>
void runSeeds(std::uint64_t first, std::uint64_t round, std::uint64_t count, const char* name,
              Run run) {
  for (std::uint64_t seed = first + round * count; seed < first + (round + 1) * count; seed += 1) {
    try {
      run(seed);
    } catch (const Violation& violation) {
      std::cout << "VIOLATION " << name << ", seed " << seed << ": " << violation.what()
                << std::endl;
      std::exit(1);
    }
  }
}

void print(const char* name, const CrashCounts& counts) {
  std::cout << name << ": " << counts.commits << " commits, " << counts.crashPoints
            << " crash points, " << counts.images << " images, " << counts.kills << " kills, "
            << counts.powerCuts << " power cuts, " << counts.refused
            << " rejected as full, 0 violations" << std::endl;
}

}  // namespace

int main(int argc, char** argv) {
  const std::uint64_t rounds = argc > 1 ? std::strtoull(argv[1], nullptr, 10) : 25;
  const std::uint64_t first = argc > 2 ? std::strtoull(argv[2], nullptr, 10) : 1;
  CrashCounts memory, disk;
  FaultCounts faults;
  // Every round runs all the checks, so a bug that only the last one detects is found early.
  for (std::uint64_t round = 0; round < rounds; round += 1) {
    runSeeds(first, round, 10, "persistent memory",
             [&](std::uint64_t seed) { CrashSimulation<8>(seed, memory).run(60); });
    runSeeds(first, round, 15, "sectors",
             [&](std::uint64_t seed) { CrashSimulation<512>(seed, disk).run(60); });
    runSeeds(first, round, 1, "bad pages",
             [&](std::uint64_t seed) { BadPageInjector(seed, faults).run(); });
    runSeeds(first, round, 1, "faults", [&](std::uint64_t seed) {
      FaultInjector(seed, faults).run(20'000);
      if (faults.undetected > 0)
        throw Violation(std::to_string(faults.undetected) + " of " + std::to_string(faults.faults) +
                        " faults were not detected");
    });
  }
  print("persistent memory", memory);
  print("sectors", disk);
  std::cout << "faults: " << faults.faults << " injected, " << faults.refused
            << " rejected on open, " << faults.lostValues << " reported as lost values, "
            << faults.harmless << " harmless, 0 undetected" << std::endl;
  std::cout << "bad pages: " << faults.badPages << " injected, 0 violations" << std::endl;
  std::cout << "unsafe shutdowns: " << faults.unsafeShutdowns << " injected, " << faults.rolledBack
            << " rolled the log back, 0 violations" << std::endl;
}
