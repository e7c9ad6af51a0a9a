// Damage of the medium: it is noticed, or changes nothing. Never does a log open with something
// else than what was stored in it.
#pragma once
#include <random>
#include <string>
#include <vector>

#include "state.h"

struct Verdicts {
  std::uint64_t faults = 0, refused = 0, lostValues = 0, harmless = 0, wrong = 0;
};

/** A medium that keeps what it is told, at once. */
struct Memory {
  std::string content;
  std::uint64_t bytes() const { return content.size(); }
  bool load(std::uint64_t at, void* to, std::uint64_t length) const {
    if (at + length > content.size()) return false;
    std::memcpy(to, content.data() + at, length);
    return true;
  }
  void store(std::uint64_t at, const void* from, std::uint64_t length) {
    std::memcpy(content.data() + at, from, length);
  }
  void flush(std::uint64_t, std::uint64_t) {}
  bool fence() { return true; }
};

class Faults {
 public:
  Faults(std::uint64_t seed, Verdicts& verdicts) : random_(seed), verdicts_(verdicts) {
    medium_.content.resize(rsl::layout::retainedAt + 2 * keptBytes + ringBytes);
    rsl::Log<Memory> log(medium_);
    if (log.create(random_(), ringBytes, keptBytes) != rsl::Outcome::ok) throw Violation("create");
    // A few laps, so that everything has an older life.
    while (log.now().tail < 4 * ringBytes) grow(log);
    truth_ = openAndLook(medium_).state;
  }

  /** What stands in the file of a small log that has been used for a while. */
  static std::string soundLog() {
    Verdicts none;
    return Faults(1, none).medium_.content;
  }

  void run(int manyBits) {
    const std::uint64_t line = rsl::layout::lineBytes;
    for (std::uint64_t at = 0; at < medium_.content.size(); at += line) {
      if (!isUsed(at)) continue;
      const std::string sound = medium_.content.substr(at, line);
      for (std::uint64_t bit = 0; bit < 8 * line; bit++) flip(at, bit), judge(), put(at, sound);
      put(at, std::string(line, 0)), judge();
      put(at, randomLine()), judge();
      for (const std::string& older : history_) put(at, older.substr(at, line)), judge();
      put(at, sound);
    }
    const std::string sound = medium_.content;
    for (int i = 0; i < manyBits; i++) {
      const std::uint64_t at = random_() % (sound.size() / line) * line;
      if (!isUsed(at)) continue;
      for (std::uint64_t n = 2 + random_() % 20; n > 0; n--) flip(at, random_() % (8 * line));
      judge();
      medium_.content = sound;
    }
  }

 private:
  static constexpr std::uint64_t ringBytes = 4096, keptBytes = 256;

  void grow(rsl::Log<Memory>& log) {
    std::string records, kept(keptBytes, static_cast<char>(random_()));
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
    change.head = log.now().head;
    change.firstSlot = slot_ / 2 + 1;
    change.kept = reinterpret_cast<const std::uint8_t*>(kept.data());
    change.keptLength = keptBytes - random_() % 99;
    for (const std::uint64_t end : ends_)
      if (end + ringBytes / 2 < log.now().tail) change.head = std::max(change.head, end);
    if (log.commit(change) != rsl::Outcome::ok) throw Violation("no room was given back");
    history_.push_back(medium_.content);
    change.kept = nullptr;
    change.records = reinterpret_cast<std::uint8_t*>(records.data());
    change.recordsBytes = records.size();
    if (log.commit(change) != rsl::Outcome::ok) throw Violation("no room");
    history_.push_back(medium_.content);
  }

  /** Pages have one line in use each, in front of what is kept. */
  static bool isUsed(std::uint64_t at) {
    return at >= rsl::layout::retainedAt || at % rsl::layout::blockBytes == 0;
  }

  void put(std::uint64_t at, const std::string& line) {
    medium_.content.replace(at, line.size(), line);
  }
  void flip(std::uint64_t at, std::uint64_t bit) {
    medium_.content[at + bit / 8] ^= static_cast<char>(1 << bit % 8);
  }
  std::string randomLine() {
    std::string line(rsl::layout::lineBytes, 0);
    for (char& byte : line) byte = static_cast<char>(random_());
    return line;
  }

  void judge() {
    Memory copy = medium_;
    const Finding found = openAndLook(copy, &truth_);
    verdicts_.faults += 1;
    if (!found.isOpen)
      verdicts_.refused += 1;
    else if (!(found.state == truth_))
      verdicts_.wrong += 1;
    else if (found.damaged > 0)
      verdicts_.lostValues += 1;
    else
      verdicts_.harmless += 1;
  }

  std::mt19937_64 random_;
  Verdicts& verdicts_;
  Memory medium_;
  State truth_;
  std::vector<std::string> history_;
  std::vector<std::uint64_t> ends_;
  std::uint64_t slot_ = 0;
};
