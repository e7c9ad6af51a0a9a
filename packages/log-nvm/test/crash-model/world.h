// A log that is used at random on a model of its medium, by processes that are killed and machines
// that lose power. At every store, flush and fence all that a crash may leave is recovered: it is
// what was there before the commit or after it, and once the commit has returned it is the latter.
#pragma once
#include <random>
#include <string>
#include <vector>

#include "model.h"
#include "state.h"

struct Counts {
  std::uint64_t commits = 0, crashPoints = 0, images = 0, kills = 0, powerCuts = 0, refused = 0;
};

template <std::size_t unitBytes>
class World {
 public:
  using Medium = Model<unitBytes>;

  World(std::uint64_t seed, Counts& counts)
      : random_(seed),
        counts_(counts),
        ringBytes_(batchUnit * (isDisk ? 4 : 8 + below(40))),
        medium_(rsl::layout::retainedAt + 2 * keptBytes + ringBytes_) {
    log_.emplace_back(medium_);
    if (log_.back().create(random_(), ringBytes_, keptBytes) != rsl::Outcome::ok)
      throw Violation("create");
    allowed_ = {State{}};
    medium_.crash = [this] { atCrashPoint(); };
  }

  void run(int steps) {
    for (int i = 0; i < steps; i++) {
      // Most commits go through; the others end with their process, and half of those with the
      // power.
      diesIn_ = below(6) == 0 ? 1 + static_cast<int>(below(24)) : -1;
      try {
        commit();
        diesIn_ = -1;
      } catch (const Killed&) {
        restart();
      }
    }
  }

 private:
  struct Killed {};
  static constexpr bool isDisk = unitBytes > 8;
  static constexpr std::uint64_t batchUnit =
      isDisk ? rsl::layout::blockBytes : rsl::layout::lineBytes;
  static constexpr std::uint64_t keptBytes = 512;
  static constexpr std::uint64_t imagesMax = 4096;

  std::uint64_t below(std::uint64_t limit) { return random_() % limit; }

  void commit() {
    const State before = allowed_.front();
    rsl::Change change;
    std::string records = draw(change, before);
    State after = before;
    apply(change, records, after);
    const bool fits = after.tail - before.head <= ringBytes_;
    if (fits) allowed_.push_back(after);
    const std::uint64_t points = counts_.crashPoints;
    const rsl::Outcome outcome = log_.back().commit(change);
    if (outcome != (fits ? rsl::Outcome::ok : rsl::Outcome::full))
      throw Violation("a commit was not taken, or there was no room for it");
    if (!fits) {
      counts_.refused += 1;
      if (points != counts_.crashPoints)
        throw Violation("something was stored of what did not fit");
      return;
    }
    counts_.commits += 1;
    allowed_ = {after};
    atCrashPoint();
  }

  /** Records, a new head, and what is kept: of each, now and then, nothing. */
  std::string draw(rsl::Change& change, const State& before) {
    std::string records;
    for (std::uint64_t n = below(5); n > 0; n--) addRecord(records, below(160), 1 + below(9));
    if (const std::uint64_t over = records.size() % batchUnit; over > 0) {
      addRecord(records, batchUnit - over - sizeof(rsl::Record), rsl::layout::padKind);
    }
    change.records = reinterpret_cast<std::uint8_t*>(records.data());
    change.recordsBytes = records.size();
    change.head = before.head;
    change.firstSlot = before.firstSlot + below(3);
    for (std::uint64_t n = below(8); n > 0 && change.head < before.tail; n--) {
      rsl::Record record;
      std::memcpy(&record, before.records.data() + (change.head - before.head), sizeof record);
      change.head += record.span();
    }
    if (below(3) == 0) {
      kept_.assign(keptBytes, static_cast<char>(random_()));
      change.kept = reinterpret_cast<const std::uint8_t*>(kept_.data());
      change.keptLength = static_cast<std::uint32_t>(below(keptBytes + 1));
    }
    return records;
  }

  void addRecord(std::string& records, std::uint64_t length, std::uint64_t kind) {
    std::string value(length, 0);
    for (char& byte : value) byte = static_cast<char>(random_());
    rsl::Record record{};
    record.kind = static_cast<std::uint8_t>(kind);
    record.length = static_cast<std::uint32_t>(length);
    record.checksum = rsl::Crc32::of(value.data(), length);
    record.slot = random_();
    records.append(reinterpret_cast<const char*>(&record), sizeof record);
    records.append(value).resize(rsl::roundUp(records.size(), sizeof record));
  }

  void apply(const rsl::Change& change, std::string records, State& state) {
    auto* bytes = reinterpret_cast<std::uint8_t*>(records.data());
    for (std::uint64_t at = 0; at < records.size();) {
      at += rsl::sealRecord(bytes + at, state.tail + at, log_.back().superblock().id);
    }
    state.records = (state.records + records).substr(change.head - state.head);
    state.head = change.head;
    state.tail += records.size();
    state.firstSlot = change.firstSlot;
    if (change.kept != nullptr) state.kept.assign(kept_, 0, change.keptLength);
  }

  /** What a killed process has stored is still seen by the next one; what lost power may be not. */
  void restart() {
    if (below(2) == 0)
      cutPower();
    else
      counts_.kills += 1;
    for (;;) {
      diesIn_ = below(3) == 0 ? 1 + static_cast<int>(below(8)) : -1;
      try {
        log_.clear();
        log_.emplace_back(medium_);
        const Finding found =
            log_.back().open() == rsl::Outcome::ok ? lookAt(log_.back()) : Finding{};
        check(found);
        // Whoever has seen it acts on it: from now on nothing else may come back.
        allowed_ = {found.state};
        diesIn_ = -1;
        atCrashPoint();
        return;
      } catch (const Killed&) {
        if (below(2) == 0) cutPower();
      }
    }
  }

  void cutPower() {
    counts_.powerCuts += 1;
    for (std::uint64_t i = 0; i < medium_.units(); i++) {
      const auto possible = medium_.possible(i);
      medium_.settle(i, typename Medium::Unit(*possible[below(possible.size())]));
    }
  }

  void atCrashPoint() {
    counts_.crashPoints += 1;
    std::vector<typename Image<unitBytes>::Choice> choices;
    for (std::uint64_t images = 0;; images++) {
      if (images == imagesMax) throw Violation("recovery reads what is not durable");
      Image<unitBytes> image(medium_, choices);
      check(openAndLook(image));
      counts_.images += 1;
      while (!choices.empty() && choices.back().taken + 1 == choices.back().of) choices.pop_back();
      if (choices.empty()) break;
      choices.back().taken += 1;
    }
    if (diesIn_ > 0 && --diesIn_ == 0) throw Killed{};
  }

  void check(const Finding& found) const {
    if (!found.isOpen) throw Violation("the log cannot be opened");
    if (found.damaged > 0) throw Violation("a value is lost");
    for (const State& state : allowed_)
      if (found.state == state) return;
    throw Violation(allowed_.size() == 1 ? "a commit that returned is lost"
                                         : "neither before nor after");
  }

  std::mt19937_64 random_;
  Counts& counts_;
  std::uint64_t ringBytes_;
  Medium medium_;
  std::vector<rsl::Log<Medium>> log_;
  /** What a crash may leave now. */
  std::vector<State> allowed_;
  std::string kept_;
  int diesIn_ = -1;
};
