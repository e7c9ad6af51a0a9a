// Runs random commits on a device model, with process kills, power failures and bad pages. At every
// store, flush and fence, each possible crash image is recovered. It must show the state either
// before or after the commit in progress, and only the latter once the commit has returned.
#pragma once
#include <random>
#include <string>
#include <vector>

#include "model.h"
#include "state.h"

struct CrashCounts {
  std::uint64_t commits = 0, crashPoints = 0, images = 0, kills = 0, powerCuts = 0, refused = 0;
};

template <std::size_t unitBytes>
class CrashSimulation {
 public:
  using Device = Model<unitBytes>;

  CrashSimulation(std::uint64_t seed, CrashCounts& counts)
      : random_(seed),
        counts_(counts),
        ringBytes_(batchUnit * (isDisk ? 4 : 8 + randomBelow(40))),
        device_(rsl::layout::retainedAt + 2 * retainedBytes + ringBytes_) {
    log_.emplace_back(device_);
    if (log_.back().create(random_(), ringBytes_, retainedBytes) != rsl::Status::ok)
      throw Violation("failed to create the log");
    allowed_ = {State{}};
    device_.onCrashPoint = [this] { atCrashPoint(); };
  }

  void run(int steps) {
    for (int i = 0; i < steps; i++) {
      if (randomBelow(8) == 0) makeSparePageBad();
      // Most commits complete. The rest are killed, and half of the kills are power failures.
      killCountdown_ = randomBelow(6) == 0 ? 1 + static_cast<int>(randomBelow(24)) : -1;
      try {
        commit();
        killCountdown_ = -1;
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
  static constexpr std::uint64_t retainedBytes = 512;
  static constexpr std::uint64_t imagesMax = 4096;

  std::uint64_t randomBelow(std::uint64_t limit) { return random_() % limit; }

  /** Affects one page at a time, which holds one of two copies or the inactive header. */
  void makeSparePageBad() {
    using namespace rsl::layout;
    if (device_.badPage) return;
    rsl::Header first;
    device_.load(header0At, &first, sizeof first);
    const bool isFirstActive = std::memcmp(&first, &log_.back().current(), sizeof first) == 0;
    const std::uint64_t pages[] = {superblockAAt, superblockBAt, commitWordAAt, commitWordBAt,
                                   isFirstActive ? header1At : header0At};
    device_.badPage = pages[randomBelow(std::size(pages))];
  }

  void commit() {
    const State before = allowed_.front();
    rsl::Change change;
    std::string records = randomChange(change, before);
    State after = before;
    apply(change, records, after);
    const bool fits = after.tail - before.head <= ringBytes_;
    if (fits) allowed_.push_back(after);
    const std::uint64_t points = counts_.crashPoints;
    const rsl::Status status = log_.back().commit(change);
    if (status != (fits ? rsl::Status::ok : rsl::Status::full))
      throw Violation("a commit returned the wrong status");
    if (!fits) {
      counts_.refused += 1;
      if (points != counts_.crashPoints)
        throw Violation("a commit that did not fit wrote to the device");
      return;
    }
    counts_.commits += 1;
    allowed_ = {after};
    atCrashPoint();
  }

  /** Picks random records, a new head and new retained state, each of which may be absent. */
  std::string randomChange(rsl::Change& change, const State& before) {
    std::string records;
    for (std::uint64_t n = randomBelow(5); n > 0; n--)
      addRandomRecord(records, random_, randomBelow(160), 1 + randomBelow(9));
    if (const std::uint64_t remainder = records.size() % batchUnit; remainder > 0) {
      const std::uint64_t length = batchUnit - remainder - sizeof(rsl::Record);
      addRandomRecord(records, random_, length, rsl::layout::padKind);
    }
    change.records = reinterpret_cast<std::uint8_t*>(records.data());
    change.recordsBytes = records.size();
    change.head = before.head;
    change.firstSlot = before.firstSlot + randomBelow(3);
    for (std::uint64_t n = randomBelow(8); n > 0 && change.head < before.tail; n--) {
      rsl::Record record;
      std::memcpy(&record, before.records.data() + (change.head - before.head), sizeof record);
      change.head += record.span();
    }
    if (randomBelow(3) == 0) {
      retained_.assign(retainedBytes, static_cast<char>(random_()));
      change.retained = reinterpret_cast<const std::uint8_t*>(retained_.data());
      change.retainedLength = static_cast<std::uint32_t>(randomBelow(retainedBytes + 1));
    }
    return records;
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
    if (change.retained != nullptr) state.retained.assign(retained_, 0, change.retainedLength);
  }

  /** Unflushed stores survive a process kill, but may be lost in a power failure. */
  void restart() {
    // A superblock changes only after a power cut. Otherwise its torn states would multiply with
    // those of a pending header, and exceed `imagesMax`.
    const bool hasBadSuperblock = device_.isBad(rsl::layout::superblockAAt, 1) ||
                                  device_.isBad(rsl::layout::superblockBAt, 1);
    const bool isPowerCut = hasBadSuperblock || randomBelow(2) == 0;
    if (isPowerCut)
      cutPower();
    else
      counts_.kills += 1;
    for (;;) {
      killCountdown_ = randomBelow(3) == 0 ? 1 + static_cast<int>(randomBelow(16)) : -1;
      try {
        log_.clear();
        log_.emplace_back(device_);
        const Recovery recovery =
            log_.back().open() == rsl::Status::ok ? readAll(log_.back()) : Recovery{};
        check(recovery);
        // The caller acts on the recovered state, so no other state may appear afterwards.
        allowed_ = {recovery.state};
        if (isPowerCut && randomBelow(2) == 0 && log_.back().raiseVersion() != rsl::Status::ok)
          throw Violation("failed to raise the version");
        killCountdown_ = -1;
        atCrashPoint();
        return;
      } catch (const Killed&) {
        if (randomBelow(2) == 0) cutPower();
      }
    }
  }

  void cutPower() {
    counts_.powerCuts += 1;
    for (std::uint64_t i = 0; i < device_.units(); i++) {
      const auto values = device_.possibleValues(i);
      device_.settle(i, typename Device::Unit(*values[randomBelow(values.size())]));
    }
  }

  void atCrashPoint() {
    counts_.crashPoints += 1;
    std::vector<typename Image<unitBytes>::Choice> choices;
    for (std::uint64_t images = 0;; images++) {
      if (images == imagesMax) throw Violation("recovery reads data that is not durable");
      Image<unitBytes> image(device_, choices);
      check(openAndRead(image));
      counts_.images += 1;
      while (!choices.empty() && choices.back().index + 1 == choices.back().count)
        choices.pop_back();
      if (choices.empty()) break;
      choices.back().index += 1;
    }
    if (killCountdown_ > 0 && --killCountdown_ == 0) throw Killed{};
  }

  void check(const Recovery& recovery) const {
    if (!recovery.isOpen) throw Violation("the log cannot be opened");
    if (recovery.damaged > 0) throw Violation("a value is lost");
    for (const State& state : allowed_)
      if (recovery.state == state) return;
    throw Violation(allowed_.size() == 1 ? "an acknowledged commit is lost"
                                         : "a commit is not atomic");
  }

  std::mt19937_64 random_;
  CrashCounts& counts_;
  std::uint64_t ringBytes_;
  Device device_;
  std::vector<rsl::Log<Device>> log_;
  /** The states that recovery may produce after a crash at this point. */
  std::vector<State> allowed_;
  std::string retained_;
  int killCountdown_ = -1;
};
