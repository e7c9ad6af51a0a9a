// A device model that tracks the states that a crash could produce. A unit is written atomically:
// it is an 8-byte word on persistent memory, or a sector on a disk with a page cache. Each unit
// with stores that are not yet durable may hold any of its versions, independently of the others.
#pragma once
#include <array>
#include <cstdint>
#include <cstring>
#include <functional>
#include <map>
#include <optional>
#include <vector>

#include "../../native/layout.h"

template <std::size_t unitBytes>
class Model {
 public:
  using Unit = std::array<std::uint8_t, unitBytes>;

  explicit Model(std::uint64_t bytes) : durable_((bytes + unitBytes - 1) / unitBytes) {}

  /** Called after each store, flush and fence, which are the possible crash points. */
  std::function<void()> onCrashPoint = [] {};

  /** The offset of a page on which loads and stores fail until it is cleared. */
  std::optional<std::uint64_t> badPage;

  std::uint64_t bytes() const { return durable_.size() * unitBytes; }

  bool isBad(std::uint64_t at, std::uint64_t length) const {
    return badPage && at < *badPage + rsl::layout::blockBytes && *badPage < at + length;
  }

  void clearPage(std::uint64_t at) {
    if (badPage == at) badPage.reset();
    for (auto i = at / unitBytes; i < (at + rsl::layout::blockBytes) / unitBytes; i++)
      if (i < units()) settle(i, Unit{});
    onCrashPoint();
  }

  /** Reads as a running process does: the newest version of each unit. */
  bool load(std::uint64_t at, void* to, std::uint64_t length) const {
    if (isBad(at, length)) return false;
    forEachUnit(
        at, length, [&](std::uint64_t i, std::uint64_t from, std::uint64_t done, std::uint64_t n) {
          std::memcpy(static_cast<std::uint8_t*>(to) + done, newest(i).data() + from, n);
        });
    return true;
  }

  bool store(std::uint64_t at, const void* from, std::uint64_t length) {
    if (at % 8 != 0 || length % 8 != 0) throw "a store must consist of whole words";
    if (isBad(at, length)) return false;
    forEachUnit(
        at, length, [&](std::uint64_t i, std::uint64_t to, std::uint64_t done, std::uint64_t n) {
          Unit next = newest(i);
          std::memcpy(next.data() + to, static_cast<const std::uint8_t*>(from) + done, n);
          pending_[i].versions.push_back(next);
        });
    onCrashPoint();
    return true;
  }

  /** Flushes whole cache lines. Later stores to them need another flush. */
  void flush(std::uint64_t at, std::uint64_t length) {
    const std::uint64_t line = rsl::layout::lineBytes;
    const std::uint64_t end = (at + length + line - 1) / line * line;
    const auto last = pending_.lower_bound((end + unitBytes - 1) / unitBytes);
    for (auto i = pending_.lower_bound(at / line * line / unitBytes); i != last; ++i) {
      i->second.flushed = i->second.versions.size();
    }
    onCrashPoint();
  }

  bool fence() {
    for (auto i = pending_.begin(); i != pending_.end();) {
      auto& [versions, flushed] = i->second;
      if (flushed > 0) durable_[i->first] = versions[flushed - 1];
      versions.erase(versions.begin(), versions.begin() + flushed);
      flushed = 0;
      i = versions.empty() ? pending_.erase(i) : std::next(i);
    }
    onCrashPoint();
    return true;
  }

  /** Returns the range's bytes if it has no pending stores, or else null. */
  const std::uint8_t* settled(std::uint64_t at, std::uint64_t length) const {
    const auto next = pending_.lower_bound(at / unitBytes);
    const bool isPending = next != pending_.end() && next->first * unitBytes < at + length;
    return isPending ? nullptr : durable_[0].data() + at;
  }

  /** Returns the distinct values that unit `i` may hold after a crash, oldest first. */
  std::vector<const Unit*> possibleValues(std::uint64_t i) const {
    std::vector<const Unit*> values{&durable_[i]};
    const auto pending = pending_.find(i);
    if (pending == pending_.end()) return values;
    for (const Unit& version : pending->second.versions) {
      bool known = false;
      for (const Unit* other : values) known = known || *other == version;
      if (!known) values.push_back(&version);
    }
    return values;
  }

  std::uint64_t units() const { return durable_.size(); }

  /** Makes `value` the unit's durable contents, and discards its pending stores. */
  void settle(std::uint64_t i, const Unit& value) {
    pending_.erase(i);
    durable_[i] = value;
  }

  /** Calls `visit(unit, offset in the unit, bytes visited so far, length)` for each unit. */
  template <class Visit>
  static void forEachUnit(std::uint64_t at, std::uint64_t length, Visit visit) {
    for (std::uint64_t done = 0; done < length;) {
      const std::uint64_t from = (at + done) % unitBytes;
      const std::uint64_t n = std::min<std::uint64_t>(unitBytes - from, length - done);
      visit((at + done) / unitBytes, from, done, n);
      done += n;
    }
  }

 private:
  struct Pending {
    std::vector<Unit> versions;
    /** The number of flushed versions. The next fence makes the last of them durable. */
    std::size_t flushed = 0;
  };

  const Unit& newest(std::uint64_t i) const {
    const auto pending = pending_.find(i);
    return pending == pending_.end() ? durable_[i] : pending->second.versions.back();
  }

  std::vector<Unit> durable_;
  std::map<std::uint64_t, Pending> pending_;
};

/**
 * A device's contents after a crash. A unit's value is chosen lazily when recovery first reads it,
 * as in the Jaaru model checker, so that only the images that recovery can distinguish are tried.
 */
template <std::size_t unitBytes>
class Image {
 public:
  using Unit = typename Model<unitBytes>::Unit;

  /** The selected index among a unit's possible values. One is added per choice point. */
  struct Choice {
    std::size_t index;
    std::size_t count;
  };

  Image(const Model<unitBytes>& model, std::vector<Choice>& choices)
      : model_(model), choices_(choices) {}

  std::uint64_t bytes() const { return model_.bytes(); }

  bool load(std::uint64_t at, void* to, std::uint64_t length) {
    if (isBad(at, length)) return false;
    const auto next = chosen_.lower_bound(at / unitBytes);
    const bool isChosen = next != chosen_.end() && next->first * unitBytes < at + length;
    if (const std::uint8_t* settled = isChosen ? nullptr : model_.settled(at, length)) {
      std::memcpy(to, settled, length);
      return true;
    }
    Model<unitBytes>::forEachUnit(
        at, length, [&](std::uint64_t i, std::uint64_t from, std::uint64_t done, std::uint64_t n) {
          std::memcpy(static_cast<std::uint8_t*>(to) + done, chosen(i).data() + from, n);
        });
    return true;
  }

  bool store(std::uint64_t at, const void* from, std::uint64_t length) {
    if (isBad(at, length)) return false;
    Model<unitBytes>::forEachUnit(
        at, length, [&](std::uint64_t i, std::uint64_t to, std::uint64_t done, std::uint64_t n) {
          Unit next = chosen(i);
          std::memcpy(next.data() + to, static_cast<const std::uint8_t*>(from) + done, n);
          chosen_[i] = next;
        });
    return true;
  }

  /** Recovery overwrites all that it later reads from the page, so zeros are not needed. */
  void clearPage(std::uint64_t) { isCleared_ = true; }

  void flush(std::uint64_t, std::uint64_t) {}
  bool fence() { return true; }

 private:
  bool isBad(std::uint64_t at, std::uint64_t length) const {
    return !isCleared_ && model_.isBad(at, length);
  }

  const Unit& chosen(std::uint64_t i) {
    const auto known = chosen_.find(i);
    if (known != chosen_.end()) return known->second;
    const auto values = model_.possibleValues(i);
    if (values.size() == 1) return *values[0];
    if (next_ == choices_.size()) choices_.push_back({0, values.size()});
    return chosen_[i] = *values[choices_[next_++].index];
  }

  const Model<unitBytes>& model_;
  std::vector<Choice>& choices_;
  std::size_t next_ = 0;
  bool isCleared_ = false;
  std::map<std::uint64_t, Unit> chosen_;
};
