// The log on persistent memory against everything that a crash or a bad medium may do to it:
// checker ROUNDS FIRST_SEED. One line for each part; exit code 1 with the first violation.
#include <cstdlib>
#include <iostream>

#include "faults.h"
#include "world.h"

namespace {

/** Runs one round's `count` seeds. A fixed amount of work gives the same result at any speed. */
template <class Run>
void runSeeds(std::uint64_t first, std::uint64_t round, std::uint64_t count, const char* what,
              Run run) {
  for (std::uint64_t seed = first + round * count; seed < first + (round + 1) * count; seed += 1) {
    try {
      run(seed);
    } catch (const Violation& violation) {
      std::cout << "VIOLATION " << what << ", seed " << seed << ": " << violation.what()
                << std::endl;
      std::exit(1);
    }
  }
}

void print(const char* what, const Counts& c) {
  std::cout << what << ": " << c.commits << " commits, " << c.crashPoints << " crash points, "
            << c.images << " images, " << c.kills << " kills, " << c.powerCuts << " power cuts, "
            << c.refused << " refused for want of room, 0 violations" << std::endl;
}

}  // namespace

int main(int argc, char** argv) {
  const std::uint64_t rounds = argc > 1 ? std::strtoull(argv[1], nullptr, 10) : 25;
  const std::uint64_t first = argc > 2 ? std::strtoull(argv[2], nullptr, 10) : 1;
  Counts memory, disk;
  Verdicts v;
  // Every round runs all three parts, so a bug that only the last part finds is found early.
  for (std::uint64_t round = 0; round < rounds; round += 1) {
    runSeeds(first, round, 10, "persistent memory",
             [&](std::uint64_t seed) { World<8>(seed, memory).run(60); });
    runSeeds(first, round, 15, "sectors",
             [&](std::uint64_t seed) { World<512>(seed, disk).run(60); });
    runSeeds(first, round, 1, "faults", [&](std::uint64_t seed) {
      Faults(seed, v).run(20'000);
      if (v.wrong > 0)
        throw Violation(std::to_string(v.wrong) + " of " + std::to_string(v.faults) +
                        " faults went unnoticed");
    });
  }
  print("persistent memory", memory);
  print("sectors", disk);
  std::cout << "faults: " << v.faults << ", of which " << v.refused << " refused, " << v.lostValues
            << " values said to be lost, " << v.harmless << " without effect, 0 unnoticed"
            << std::endl;
}
