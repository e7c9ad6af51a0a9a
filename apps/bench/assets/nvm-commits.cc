// How long one commit of the log takes without JavaScript: one record with a value of the length
// given, in a file that is taken for persistent memory. One line of JSON, in nanoseconds.
#include <algorithm>
#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <vector>

// From the folder `native` of @rsl/log-nvm.
#include "log.h"
#include "mapping.h"

static constexpr std::uint64_t kRingBytes = 64 << 20;
static constexpr int kWarmUp = 2'000;

int main(int count, char** arguments) {
  if (count != 4) return std::fprintf(stderr, "usage: commits FILE VALUE-BYTES COMMITS\n"), 2;
  const auto length = static_cast<std::uint32_t>(std::atoi(arguments[2]));
  const int commits = std::atoi(arguments[3]);

  rsl::Mapping mapping(arguments[1], true);
  rsl::Log<rsl::Mapping> log(mapping);
  if (log.create(1, kRingBytes, 0) != rsl::Outcome::ok) return 1;
  if (log.open() != rsl::Outcome::ok) return 1;

  rsl::Record record{};
  record.length = length;
  record.kind = 2;
  std::vector<std::uint8_t> records(record.span(), 1);
  std::vector<double> took;
  for (int i = -kWarmUp; i < commits; i++) {
    const auto start = std::chrono::steady_clock::now();
    // The checksum of the value is the leader's; the header's is made anew.
    std::memcpy(records.data(), &record, sizeof record);
    rsl::Change change;
    change.records = records.data();
    change.recordsBytes = records.size();
    // All but the newest is given back.
    change.head = log.now().tail;
    change.firstSlot = 1;
    if (log.commit(change) != rsl::Outcome::ok) return 1;
    const auto now = std::chrono::steady_clock::now();
    const std::chrono::duration<double, std::nano> passed = now - start;
    if (i >= 0) took.push_back(passed.count());
  }
  std::sort(took.begin(), took.end());
  const auto at = [&](double part) { return took[static_cast<std::size_t>(part * (commits - 1))]; };
  std::printf("{\"p50\":%.0f,\"p99\":%.0f}\n", at(0.5), at(0.99));
  return 0;
}
