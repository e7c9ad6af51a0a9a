// Injects corruption into a device. Every fault must be either detected or harmless: a log must
// never open with contents other than those that were stored.
#pragma once
#include <random>
#include <string>
#include <vector>

#include "state.h"

struct FaultCounts {
  std::uint64_t faults = 0, refused = 0, lostValues = 0, harmless = 0, undetected = 0;
  std::uint64_t badPages = 0, unsafeShutdowns = 0, rolledBack = 0;
};

/** A device on which every store is immediately durable. */
struct MemoryDevice {
  std::string content;
  /** Loads and stores fail in this range, until its page is cleared. */
  std::uint64_t badAt = 0, badEnd = 0;
  bool canClearPages = true;

  void makeBad(std::uint64_t at, std::uint64_t length) { badAt = at, badEnd = at + length; }
  bool isBad(std::uint64_t at, std::uint64_t length) const {
    return std::max(at, badAt) < std::min(at + length, badEnd);
  }
  void clearPage(std::uint64_t at) {
    if (!canClearPages) return;
    const std::uint64_t length = std::min(rsl::layout::blockBytes, bytes() - at);
    if (isBad(at, length)) badEnd = 0;
    std::memset(content.data() + at, 0, length);
  }

  std::uint64_t bytes() const { return content.size(); }
  bool load(std::uint64_t at, void* to, std::uint64_t length) const {
    if (at + length > content.size() || isBad(at, length)) return false;
    std::memcpy(to, content.data() + at, length);
    return true;
  }
  bool store(std::uint64_t at, const void* from, std::uint64_t length) {
    if (isBad(at, length)) return false;
    std::memcpy(content.data() + at, from, length);
    return true;
  }
  void flush(std::uint64_t, std::uint64_t) {}
  bool fence() { return true; }
};

class FaultInjector {
 public:
  FaultInjector(std::uint64_t seed, FaultCounts& counts) : random_(seed), counts_(counts) {
    device_.content.resize(rsl::layout::retainedAt + 2 * retainedBytes + ringBytes);
    rsl::Log<MemoryDevice> log(device_);
    if (log.create(random_(), ringBytes, retainedBytes) != rsl::Status::ok)
      throw Violation("failed to create the log");
    // Wrap around a few times, so that every line has stale versions.
    while (log.current().tail < 4 * ringBytes) appendRandom(log);
    expected_ = openAndRead(device_).state;
  }

  /** Returns the contents of a small, valid log that has wrapped around. */
  static std::string validLog() {
    FaultCounts unused;
    return FaultInjector(1, unused).device_.content;
  }

  void run(int multiBitFaults) {
    const std::uint64_t line = rsl::layout::lineBytes;
    for (std::uint64_t at = 0; at < device_.content.size(); at += line) {
      if (!isUsed(at)) continue;
      const std::string original = device_.content.substr(at, line);
      for (std::uint64_t bit = 0; bit < 8 * line; bit++)
        flip(at, bit), checkFault(), put(at, original);
      put(at, std::string(line, 0)), checkFault();
      put(at, randomLine()), checkFault();
      for (const std::string& older : history_) put(at, older.substr(at, line)), checkFault();
      put(at, original);
      device_.makeBad(at, line), checkFault();
      device_.makeBad(at - at % rsl::layout::blockBytes, rsl::layout::blockBytes), checkFault();
      device_.makeBad(0, 0);
    }
    for (int i = 0; i < 300; i++) checkUnsafeShutdown();
    const std::string original = device_.content;
    for (int i = 0; i < multiBitFaults; i++) {
      const std::uint64_t at = random_() % (original.size() / line) * line;
      if (!isUsed(at)) continue;
      for (std::uint64_t n = 2 + random_() % 20; n > 0; n--) flip(at, random_() % (8 * line));
      checkFault();
      device_.content = original;
    }
  }

 private:
  static constexpr std::uint64_t ringBytes = 4096, retainedBytes = 256;

  void appendRandom(rsl::Log<MemoryDevice>& log) {
    std::string records, retained(retainedBytes, static_cast<char>(random_()));
    for (std::uint64_t n = 1 + random_() % 3; n > 0; n--) {
      std::string value(random_() % 300, 0);
      for (char& byte : value) byte = static_cast<char>(random_());
      rsl::Record record{};
      record.kind = 2;
      record.length = static_cast<std::uint32_t>(value.size());
      record.checksum = rsl::Crc32::of(value.data(), value.size());
      record.slot = ++slot_;
      ends_.push_back((ends_.empty() ? 0 : ends_.back()) + record.span());
      records.append(reinterpret_cast<const char*>(&record), sizeof record);
      records.append(value).resize(rsl::roundUp(records.size(), sizeof record));
    }
    rsl::Change change;
    change.head = log.current().head;
    change.firstSlot = slot_ / 2 + 1;
    change.retained = reinterpret_cast<const std::uint8_t*>(retained.data());
    change.retainedLength = retainedBytes - random_() % 99;
    for (const std::uint64_t end : ends_)
      if (end + ringBytes / 2 < log.current().tail) change.head = std::max(change.head, end);
    if (log.commit(change) != rsl::Status::ok) throw Violation("failed to free space");
    history_.push_back(device_.content);
    change.retained = nullptr;
    change.records = reinterpret_cast<std::uint8_t*>(records.data());
    change.recordsBytes = records.size();
    if (log.commit(change) != rsl::Status::ok) throw Violation("failed to append");
    history_.push_back(device_.content);
  }

  /** Before the retained areas, only the first line of each block is used. */
  static bool isUsed(std::uint64_t at) {
    return at >= rsl::layout::retainedAt || at % rsl::layout::blockBytes == 0;
  }

  void put(std::uint64_t at, const std::string& line) {
    device_.content.replace(at, line.size(), line);
  }
  void flip(std::uint64_t at, std::uint64_t bit) {
    device_.content[at + bit / 8] ^= static_cast<char>(1 << bit % 8);
  }
  std::string randomLine() {
    std::string line(rsl::layout::lineBytes, 0);
    for (char& byte : line) byte = static_cast<char>(random_());
    return line;
  }

  void checkFault() {
    MemoryDevice copy = device_;
    const Recovery recovery = openAndRead(copy, &expected_);
    counts_.faults += 1;
    if (!recovery.isOpen)
      counts_.refused += 1;
    else if (!(recovery.state == expected_))
      counts_.undetected += 1;
    else if (recovery.damaged > 0)
      counts_.lostValues += 1;
    else
      counts_.harmless += 1;
  }

  /**
   * Loses any of the lines that the last two commits wrote. The log cannot always notice that, and
   * relies on the device's count. But if it opens, it must be in the state after some commit.
   */
  void checkUnsafeShutdown() {
    const std::uint64_t line = rsl::layout::lineBytes, odds = 2 + random_() % 20;
    MemoryDevice device = device_;
    for (std::uint64_t at = 0; at < device.bytes(); at += line) {
      const bool isLost = random_() % (at < rsl::layout::retainedAt ? 2 : odds) == 0;
      if (isLost) device.content.replace(at, line, history_.rbegin()[1 + random_() % 2], at, line);
    }
    counts_.unsafeShutdowns += 1;
    const Recovery recovery = openAndRead(device);
    if (!recovery.isOpen) return;
    for (int age = 0; age < 3; age++) {
      MemoryDevice earlier{history_.rbegin()[age]};
      const State state = openAndRead(earlier).state;
      if (state.head != recovery.state.head || state.tail != recovery.state.tail) continue;
      if (!(openAndRead(device, &state).state == state)) continue;
      if (age > 0) counts_.rolledBack += 1;
      return;
    }
    throw Violation("an unsafe shutdown leaves a mix of commits");
  }

  std::mt19937_64 random_;
  FaultCounts& counts_;
  MemoryDevice device_;
  State expected_;
  std::vector<std::string> history_;
  std::vector<std::uint64_t> ends_;
  std::uint64_t slot_ = 0;
};
