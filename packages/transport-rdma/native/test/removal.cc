// The device is removed at any moment of a conversation, and given back: both sides hear of it
// once, what they had is let go without being touched again, and who opens anew is served. To be
// built with sanitizers; the argument is the folder of the fake libraries. Prints at how many
// moments.
#include <dirent.h>

#include "two-sides.h"

namespace {

// How many turns a conversation takes is up to the thread of the device. But in one turn a side
// sends no more than its credits: so each needs 12 turns at least, however fast that thread is.
constexpr size_t bytes_to_send = 12 * rsl::shape.credits * rsl::shape.slot_bytes;
constexpr int moments_max = 10'000;

struct Device {
  void (*remove)();
  void (*give_back)();
  int (*objects)();
};

int open_descriptors() {
  DIR *folder = opendir("/proc/self/fd");
  int count = 0;
  while (readdir(folder) != nullptr) count += 1;
  closedir(folder);
  return count;
}

void finish(rsl::Side &one, rsl::Side &two) {
  for (int turns = 0; !one.is_done() || !two.is_done(); turns++) {
    if (turns > 3'000) rsl::wrong("it hangs");
    one.turn();
    two.turn();
  }
}

void expect_gone(rsl::Side &side) {
  for (int turns = 0; side.times_gone == 0; turns++) {
    if (turns > 100) rsl::wrong("nobody says that the device is gone");
    side.turn();
  }
  for (int i = 0; i < 5; i++) side.turn();
  if (side.times_gone != 1) rsl::wrong("it is said more than once that the device is gone");
  if (side.has_lane() && side.times_over != 1) rsl::wrong("a lane has not ended once");
  // Whoever does not know yet asks for more; nothing comes of it.
  const uint8_t byte = 0;
  side.endpoint.send(side.lane, &byte, 1);
  side.endpoint.end(side.lane);
  side.endpoint.close(side.lane);
  try {
    side.dial(side);
    rsl::wrong("it dials on a device that is gone");
  } catch (const rsl::Fault &) {
  }
}

/** After so many turns; false if the conversation was over before. */
bool remove_after(int moment, const rsl::Settings &settings, const Device &device) {
  rsl::Side one(settings, bytes_to_send);
  auto two = std::make_unique<rsl::Side>(settings, bytes_to_send);
  one.dial(*two);
  for (int turns = 0; turns < moment; turns++) {
    if (one.is_done() && two->is_done()) return false;
    // Also a message, a question or an answer that one side has not heard of yet.
    (turns % 2 == 0 ? one : *two).turn();
  }
  device.remove();
  // Every third time nobody listens any more when it happens.
  if (moment % 3 != 0) expect_gone(*two);
  two.reset();
  if (moment % 3 != 1) expect_gone(one);
  return true;
}

void expect_none(const rsl::Settings &settings) {
  try {
    rsl::Side side(settings, 0);
    rsl::wrong("it opens without a device");
  } catch (const rsl::Fault &) {
  }
}

}  // namespace

int main(int, char **arguments) {
  const char *folder = arguments[1];
  const Device device = {rsl::fake<void (*)()>(folder, "fake_remove_device"),
                         rsl::fake<void (*)()>(folder, "fake_return_device"),
                         rsl::fake<int (*)()>(folder, "fake_objects")};
  const rsl::Settings settings = rsl::settings_for(folder);
  const int descriptors = open_descriptors();
  int moment = 0;
  while (moment < moments_max && remove_after(moment, settings, device)) {
    const std::string when = "after " + std::to_string(moment) + " turns: ";
    expect_none(settings);
    if (device.objects() != 0) rsl::wrong(when + "something is left");
    if (open_descriptors() != descriptors) rsl::wrong(when + "a descriptor is left");
    device.give_back();
    moment += 1;
  }
  rsl::Side one(settings, bytes_to_send), two(settings, bytes_to_send);
  one.dial(two);
  finish(one, two);
  if (one.received != bytes_to_send || two.received != bytes_to_send)
    rsl::wrong("after all removals not everything arrived");
  std::printf("removed at %d moments\n", moment);
}
