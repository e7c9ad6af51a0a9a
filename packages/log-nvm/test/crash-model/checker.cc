// The log on persistent memory against everything that a crash or a bad medium may do to it:
// checker SECONDS FIRST_SEED. One line for each part; exit code 1 with the first violation.
#include <chrono>
#include <cstdlib>
#include <iostream>

#include "faults.h"
#include "world.h"

namespace {

using Clock = std::chrono::steady_clock;

/** Seeds one after the other until time is up; at least one. */
template <class Run>
void during(double seconds, std::uint64_t seed, const char* what, Run run) {
  const auto end = Clock::now() + std::chrono::duration<double>(seconds);
  do {
    try {
      run(seed);
    } catch (const Violation& violation) {
      std::cout << "VIOLATION " << what << ", seed " << seed << ": " << violation.what()
                << std::endl;
      std::exit(1);
    }
    seed += 1;
  } while (Clock::now() < end);
}

void print(const char* what, const Counts& c) {
  std::cout << what << ": " << c.commits << " commits, " << c.crashPoints << " crash points, "
            << c.images << " images, " << c.kills << " kills, " << c.powerCuts << " power cuts, "
            << c.refused << " refused for want of room, 0 violations" << std::endl;
}

}  // namespace

int main(int argc, char** argv) {
  const double seconds = argc > 1 ? std::atof(argv[1]) : 10;
  const std::uint64_t first = argc > 2 ? std::strtoull(argv[2], nullptr, 10) : 1;
  Counts memory, disk;
  during(seconds * 0.6, first, "persistent memory",
         [&](std::uint64_t seed) { World<8>(seed, memory).run(60); });
  print("persistent memory", memory);
  during(seconds * 0.2, first, "sectors",
         [&](std::uint64_t seed) { World<512>(seed, disk).run(60); });
  print("sectors", disk);
  Verdicts v;
  during(seconds * 0.2, first, "faults", [&](std::uint64_t seed) {
    Faults(seed, v).run(20'000);
    if (v.wrong > 0)
      throw Violation(std::to_string(v.wrong) + " of " + std::to_string(v.faults) +
                      " faults went unnoticed");
  });
  std::cout << "faults: " << v.faults << ", of which " << v.refused << " refused, " << v.lostValues
            << " values said to be lost, " << v.harmless << " without effect, 0 unnoticed"
            << std::endl;
}
